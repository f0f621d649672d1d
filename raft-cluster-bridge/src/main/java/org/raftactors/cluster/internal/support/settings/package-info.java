/** The checked settings of a node, the initial nodes among them. Not part of the API. */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.support.settings;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

/** The settings, the directory and the disk of a node. */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.support;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

/** Keeps a class name that the settings of release 0.1.0 use. Not part of the API. */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

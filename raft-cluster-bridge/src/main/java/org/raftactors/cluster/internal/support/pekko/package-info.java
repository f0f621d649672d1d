/** Holds this module's uses of Pekko's internals, which any version of Pekko may change. */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.support.pekko;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

/** The verdict of each node on its disk, which routing, placement and hand-over share. */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.support.disk;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

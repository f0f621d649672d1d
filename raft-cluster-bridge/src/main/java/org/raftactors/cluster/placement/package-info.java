/**
 * Reports of load, size and disk room, and the pure rules that split and merge by them. Internal.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.placement;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

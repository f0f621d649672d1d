/**
 * The pure rules that place, move, split and merge partitions, and the reports of load, size and
 * disk room that they use. Not part of the API.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.map.placement;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

/**
 * What a node knows about its cluster and itself: the map, the other nodes with their addresses and
 * releases, and the replicas that run here. Any thread may read this state. Not part of the API.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.runtime.state;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

package org.raftactors.cluster.internal.client.routing;

import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.PositionRange;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Fence;

/**
 * A partition in one generation, and so with one range. All that is sent to it is fenced by that
 * generation. A map names a later one only after the partition has committed it.
 *
 * @param range empty if the partition goes by its name
 * @param keySpace number of initial partitions: a guess until the node knows its cluster
 */
public record Owner(PartitionId id, long generation, Optional<PositionRange> range, int keySpace) {

  public static Owner of(MappedPartition partition, ClusterMap map) {
    return new Owner(
        partition.id(), partition.generation(), partition.range(), map.initialPartitions());
  }

  /** Returns a partition that takes requests; null if it is removed or merged away. */
  public static @Nullable MappedPartition serving(PartitionId id, ClusterMap map) {
    MappedPartition partition = map.partition(id);
    return partition == null || partition.isRetired() ? null : partition;
  }

  public boolean isIn(ClusterMap map) {
    MappedPartition now = map.partition(id);
    return now != null
        && now.generation() == generation
        && now.range().equals(range)
        && map.initialPartitions() == keySpace;
  }

  /** The generation to name in a request. The system partition never changes its keys. */
  public long fence() {
    return id.equals(ClusterMap.SYSTEM) ? Fence.UNFENCED : generation;
  }

  /** Returns a replica; null if it does not run, or if the map has another owner by now. */
  public @Nullable ActorRef<RaftPartition.Command> replica(Routes routes, ReplicaId replica) {
    ActorRef<RaftPartition.Command> found = routes.forRequests(id, replica).orElse(null);
    return isIn(routes.map()) ? found : null; // second: the key space may have been a guess
  }
}

package org.raftactors.cluster.internal.map.system;

import java.util.List;
import java.util.stream.IntStream;

/** Makes the map by which a client reaches a partition that belongs to no cluster of nodes. */
public final class SinglePartitionMap {

  private SinglePartitionMap() {}

  /** Returns a map whose only partition owns all keys, and has voters with the ids from 1 on. */
  public static ClusterMap of(int replicas) {
    List<MappedNode> nodes =
        IntStream.rangeClosed(1, replicas)
            .mapToObj(id -> RecoveredMap.withoutAddress("replica-" + id, ""))
            .toList();
    return InitialMap.of(1, nodes);
  }
}

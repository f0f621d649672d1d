package org.raftactors.cluster.internal.map.system;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Makes cluster maps at level 0 that have never had a plan or a setting. */
public final class PlainMaps {

  private PlainMaps() {}

  public static ClusterMap of(
      long version,
      int initialPartitions,
      List<MappedNode> nodes,
      PartitionTable partitions,
      long lastPartition) {
    return new ClusterMap(
        version,
        initialPartitions,
        0,
        nodes,
        InitialMap.system(nodes),
        partitions,
        lastPartition,
        0,
        Map.of(),
        Optional.empty());
  }
}

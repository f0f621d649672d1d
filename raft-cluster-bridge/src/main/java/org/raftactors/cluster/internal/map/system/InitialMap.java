package org.raftactors.cluster.internal.map.system;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.raftactors.PartitionId;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.util.KeySpace;

/**
 * Makes the map that a cluster begins with: the key space is divided evenly, and each node holds
 * one replica of every partition, numbered by the order of node ids. Stores rely on these numbers.
 */
final class InitialMap {

  /** Most voters of the system partition; its other replicas are learners. */
  private static final int SYSTEM_VOTERS = 5;

  private InitialMap() {}

  static ClusterMap of(int partitions, List<MappedNode> nodes) {
    List<MappedReplica> replicas = replicas(nodes, Integer.MAX_VALUE);
    Genesis genesis = Genesis.of(replicas);
    KeySpace keys = new KeySpace(partitions);
    List<MappedPartition> all =
        LongStream.rangeClosed(1, partitions)
            .mapToObj(PartitionId::new)
            .map(id -> partition(id, Optional.of(range(keys, id)), genesis, replicas))
            .toList();
    return new ClusterMap(
        0,
        partitions,
        0,
        nodes,
        system(nodes),
        PartitionTable.of(all),
        partitions,
        0,
        Map.of(SettingRules.REPLICATION_FACTOR, String.valueOf(nodes.size())),
        Optional.empty());
  }

  /** The system partition of these nodes. */
  static MappedPartition system(List<MappedNode> nodes) {
    List<MappedReplica> replicas = replicas(nodes, SYSTEM_VOTERS);
    return partition(ClusterMap.SYSTEM, Optional.empty(), Genesis.of(replicas), replicas);
  }

  /** Immutable, so that all partitions share it. */
  private static List<MappedReplica> replicas(List<MappedNode> nodes, int voters) {
    List<MappedReplica> replicas = new ArrayList<>();
    nodes.stream()
        .map(MappedNode::id)
        .sorted(Comparator.naturalOrder())
        .forEach(
            node -> {
              ReplicaRole role = replicas.size() < voters ? ReplicaRole.VOTER : ReplicaRole.LEARNER;
              replicas.add(new MappedReplica(new ReplicaId(replicas.size() + 1L), node, role));
            });
    return List.copyOf(replicas);
  }

  private static MappedPartition partition(
      PartitionId id,
      Optional<PositionRange> range,
      Genesis genesis,
      List<MappedReplica> replicas) {
    return new MappedPartition(id, range, Optional.empty(), 1, genesis, replicas, replicas.size());
  }

  static PositionRange range(KeySpace keys, PartitionId id) {
    long last =
        id.value() == keys.partitions()
            ? -1
            : keys.firstPosition(new PartitionId(id.value() + 1)) - 1;
    return new PositionRange(keys.firstPosition(id), last);
  }
}

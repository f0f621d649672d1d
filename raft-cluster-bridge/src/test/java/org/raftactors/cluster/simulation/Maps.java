package org.raftactors.cluster.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.raftactors.PartitionId;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedNode;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.cluster.system.NodeStanding;
import org.raftactors.cluster.system.ReplicaRole;
import org.raftactors.core.membership.ReplicaId;

/** Questions about maps that several parts of the simulation ask. */
final class Maps {

  private Maps() {}

  /** All partitions, the system partition first. */
  static List<MappedPartition> partitions(ClusterMap map) {
    List<MappedPartition> all = new ArrayList<>(map.partitions().all());
    all.add(0, map.system());
    return all;
  }

  static MappedPartition partition(ClusterMap map, PartitionId id) {
    return Objects.requireNonNull(map.partition(id));
  }

  static List<ReplicaId> ids(MappedPartition partition, ReplicaRole role) {
    return partition.replicas().stream()
        .filter(replica -> replica.role() == role)
        .map(MappedReplica::id)
        .toList();
  }

  static int voters(MappedPartition partition) {
    return ids(partition, ReplicaRole.VOTER).size();
  }

  static List<MappedNode> nodes(ClusterMap map, NodeStanding standing) {
    return map.nodes().stream().filter(node -> node.standing() == standing).toList();
  }

  static String text(MappedPartition partition) {
    return partition.id()
        + " in generation "
        + partition.generation()
        + (partition.move().isPresent() ? " moves to " : " rests on ")
        + partition.replicas().stream()
            .map(each -> each.id() + "@" + each.node() + " " + each.role())
            .toList();
  }
}

package org.raftactors.cluster.system;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.bootstrap.NodeRecord;
import org.raftactors.core.membership.ReplicaId;

/**
 * Makes the maps that a recovered cluster begins with. Each partition has one replica, its only
 * voter; the system partition has one on each survivor. The {@link Planner} adds the others as it
 * does in any cluster.
 */
public final class RecoveredMap {

  /** The id of the replica that a recovered partition begins with. */
  public static final ReplicaId FOUNDER = new ReplicaId(1);

  private static final Genesis GENESIS = new Genesis(List.of(FOUNDER), List.of());

  private RecoveredMap() {}

  /**
   * Makes the first state of the system partition.
   *
   * @param old the newest map that has survived
   * @param nodes all that are known; those that are up have survived
   * @param founders the node with the first replica of each partition, also of such as the old map
   *     does not know yet
   */
  public static ClusterMap of(
      ClusterMap old, List<MappedNode> nodes, SortedMap<PartitionId, NodeId> founders) {
    List<MappedPartition> partitions = new ArrayList<>();
    founders.forEach(
        (id, node) -> {
          MappedPartition known = old.partitions().get(id);
          partitions.add(known == null ? unnamed(id, node) : foundedBy(known, node));
        });
    return new ClusterMap(
        1,
        old.initialPartitions(),
        old.level(),
        nodes,
        InitialMap.system(
            nodes.stream().filter(node -> node.standing() == NodeStanding.UP).toList()),
        PartitionTable.of(partitions),
        Math.max(old.lastPartition(), founders.lastKey().value()),
        old.lastPlan(),
        old.settings());
  }

  /**
   * Makes the map by which a node starts its replicas before its system partition runs.
   *
   * @param ordinary the initial map that the cluster would have without a recovery
   * @param founders the node with the first replica of each partition. Empty at a node that has
   *     joined later, for which it only matters that it is none of them
   */
  public static ClusterMap initial(ClusterMap ordinary, NodeRecord record, List<String> founders) {
    String anySurvivor = record.stores().keySet().iterator().next();
    List<MappedPartition> partitions = new ArrayList<>();
    for (MappedPartition partition : ordinary.partitions().all()) {
      String founder = founders.isEmpty() ? anySurvivor : founders.get(partitions.size());
      partitions.add(foundedBy(partition, new NodeId(founder)));
    }
    return new ClusterMap(
        ordinary.version(),
        ordinary.initialPartitions(),
        ordinary.level(),
        ordinary.nodes(),
        ordinary.system(),
        PartitionTable.of(partitions),
        ordinary.lastPartition(),
        ordinary.lastPlan(),
        ordinary.settings());
  }

  /** Makes the map of a cluster of which only the record is known, which has no addresses. */
  public static ClusterMap assumed(NodeRecord record) {
    return InitialMap.of(
        record.partitions(),
        record.stores().entrySet().stream()
            .map(node -> withoutAddress(node.getKey(), node.getValue()))
            .toList());
  }

  /** Makes a node that no surviving map names. It tells its address and release when it runs. */
  public static MappedNode withoutAddress(String node, String store) {
    return MappedNode.initial(new NodeId(node), store, "", 0);
  }

  /** Returns a node as the recovered cluster has it: up and free to lead, or gone. */
  public static MappedNode after(MappedNode node, boolean survives) {
    return node.besideOthers().leading(true).as(survives ? NodeStanding.UP : NodeStanding.GONE);
  }

  private static MappedPartition foundedBy(MappedPartition old, NodeId node) {
    return new MappedPartition(
            old.id(),
            old.range(),
            old.name(),
            old.generation(),
            GENESIS,
            replicas(node),
            FOUNDER.value())
        .tuned(old.factor(), old.eager());
  }

  private static MappedPartition unnamed(PartitionId id, NodeId node) {
    return new MappedPartition(
        id,
        Optional.empty(),
        Optional.of("recovered-" + id),
        1,
        GENESIS,
        replicas(node),
        FOUNDER.value());
  }

  private static List<MappedReplica> replicas(NodeId node) {
    return List.of(new MappedReplica(FOUNDER, node, ReplicaRole.VOTER));
  }
}

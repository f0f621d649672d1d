package org.raftactors.cluster.simulation;

import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.cluster.system.NodeStanding;
import org.raftactors.cluster.system.PositionRange;
import org.raftactors.cluster.system.SystemCommand;

/** Asks any node for splits, merges, removals and moves, and cancels plans in any phase. */
final class Reshaper {

  private static final int MOST_PARTITIONS = 6;

  private final Timeline time;
  private final boolean wantsLoneVoters;

  Reshaper(Timeline time, boolean wantsLoneVoters) {
    this.time = time;
    this.wantsLoneVoters = wantsLoneVoters;
  }

  void act(NodeProcess node) {
    ClusterMap map = node.map();
    if (map.version() > 0) {
      request(map, time.oneOf(map.partitions().all())).ifPresent(node::propose);
    }
  }

  private Optional<SystemCommand> request(ClusterMap map, MappedPartition partition) {
    long version = map.version();
    if (map.level() < ClusterMap.RESHAPE_LEVEL) {
      return Optional.of(new SystemCommand.RaiseLevel(version, ClusterMap.RESHAPE_LEVEL));
    } else if (wantsLoneVoters && map.replicationFactor() > 1) {
      return Optional.of(new SystemCommand.PutSetting(version, ClusterMap.REPLICATION_FACTOR, "1"));
    } else if (partition.plan().isPresent()) {
      return partition
          .plan()
          .filter(any -> time.percent(20))
          .map(plan -> new SystemCommand.AbandonPlan(version, plan.id(), "cancelled"));
    } else if (partition.range().isEmpty()) {
      return Optional.of(new SystemCommand.PlanRemoval(version, partition.id(), "unused"));
    } else if (time.percent(wantsLoneVoters ? 40 : 15)) {
      return move(map, partition);
    }
    PositionRange range = partition.range().get();
    if (time.percent(50) && map.partitions().all().size() < MOST_PARTITIONS) {
      List<Long> keys = Keys.of(partition);
      // A key is the first position of the child, or the last one of the parent.
      long boundary = keys.isEmpty() ? range.middle() : time.oneOf(keys) + time.random.nextInt(2);
      return Optional.of(new SystemCommand.PlanSplit(version, partition.id(), boundary, "hot"));
    }
    PartitionId next = map.partitions().at(range.last() + 1).id();
    return Optional.of(new SystemCommand.PlanMerge(version, partition.id(), next, "cold"));
  }

  private Optional<SystemCommand> move(ClusterMap map, MappedPartition partition) {
    MappedReplica old = time.oneOf(partition.replicas());
    return Maps.nodes(map, NodeStanding.UP).stream()
        .filter(node -> partition.replicaOn(node.id()) == null)
        .findFirst()
        .map(node -> new SystemCommand.NewReplica(node.id(), old.role()))
        .map(
            added ->
                new SystemCommand.Assign(
                    map.version(), partition.id(), Optional.of(added), Optional.of(old.id())));
  }
}

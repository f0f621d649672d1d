package org.raftactors.cluster.simulation;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedNode;
import org.raftactors.cluster.system.NodeStanding;
import org.raftactors.cluster.system.ReplicaRole;
import org.raftactors.cluster.system.SystemCommand;

/** Asks any node for changes of the cluster, by the map of that node. Requests may get lost. */
final class Operator {

  private static final int MOST_NODES = 7;

  private final Cluster cluster;
  private final Timeline time;

  Operator(Cluster cluster) {
    this.cluster = cluster;
    this.time = cluster.time;
  }

  void act(NodeProcess node) {
    ClusterMap map = node.map();
    long version = map.version();
    if (version < 1) {
      return;
    }
    List<MappedNode> up = Maps.nodes(map, NodeStanding.UP);
    MappedNode any = time.oneOf(up);
    PartitionId partition = time.oneOf(map.partitions().all()).id();
    switch (time.random.nextInt(14)) {
      case 0, 1, 2 -> {
        if (cluster.hosts().size() < MOST_NODES) {
          cluster.add(NodeStanding.JOINING, Optional.empty());
        }
      }
      case 3, 4, 5 ->
          node.propose(new SystemCommand.PutNode(version, any.as(NodeStanding.LEAVING)));
      case 6 ->
          Maps.nodes(map, NodeStanding.LEAVING)
              .forEach(
                  stays ->
                      node.propose(new SystemCommand.PutNode(version, stays.as(NodeStanding.UP))));
      case 7 -> {
        int factor = Math.min(up.size(), time.oneOf(List.of(3, 3, 4, 5)));
        time.note("replication factor " + factor + " is asked for");
        node.propose(
            new SystemCommand.PutSetting(
                version, ClusterMap.REPLICATION_FACTOR, String.valueOf(factor)));
      }
      case 8 -> addLearner(node, partition, any.id());
      case 9 -> {
        if (up.stream().noneMatch(each -> cluster.host(each.id()).isRetired())) {
          node.propose(new SystemCommand.Create(version, List.of(named(up))));
        }
      }
      case 10 -> node.propose(new SystemCommand.Remove(version, partition));
      default -> replaceLostNodes();
    }
  }

  /** Lets one of three nodes leave, with the lower replication factor that this needs. */
  void forceToLeave(NodeId leaving) {
    time.note(leaving + " is forced to leave");
    for (NodeProcess node : cluster.processes()) {
      MappedNode known = Objects.requireNonNull(node.map().node(leaving));
      node.propose(
          new SystemCommand.PutNode(
              node.map().version(), known.as(NodeStanding.LEAVING), Optional.of(2)));
    }
  }

  private static void addLearner(NodeProcess node, PartitionId partition, NodeId on) {
    ClusterMap map = node.map();
    if (Objects.requireNonNull(map.partition(partition)).replicaOn(on) == null) {
      node.propose(
          new SystemCommand.Assign(
              map.version(),
              partition,
              Optional.of(new SystemCommand.NewReplica(on, ReplicaRole.LEARNER)),
              Optional.empty()));
    }
  }

  private SystemCommand.NewPartition named(List<MappedNode> up) {
    List<SystemCommand.NewReplica> founders =
        up.stream()
            .map(node -> new SystemCommand.NewReplica(node.id(), ReplicaRole.VOTER))
            .toList();
    return new SystemCommand.NewPartition("name" + time.random.nextInt(2), founders, 0, true);
  }

  /** Starts a successor for each node that has lost its disk and has none. */
  void replaceLostNodes() {
    ClusterMap map = cluster.checks.newest();
    List<MappedNode> staying = staying(map);
    for (MappedNode node : Maps.nodes(map, NodeStanding.UP)) {
      Optional<NodeId> lost = Optional.of(node.id());
      if (cluster.host(node.id()).isRetired()
          && staying.stream().noneMatch(each -> each.replaces().equals(lost))) {
        time.note(cluster.add(NodeStanding.JOINING, lost).id() + " replaces " + node.id());
      }
    }
    if (staying(map).size() < map.replicationFactor()) {
      cluster.add(NodeStanding.JOINING, Optional.empty());
    }
  }

  private List<MappedNode> staying(ClusterMap map) {
    return cluster.hosts().stream()
        .map(host -> Objects.requireNonNullElse(map.node(host.id()), host.identity))
        .filter(
            node -> node.standing() == NodeStanding.UP || node.standing() == NodeStanding.JOINING)
        .toList();
  }
}

package org.raftactors.cluster.nodesim.tour;

import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.ReplicaSample;

/** Looks at the nodes, voters and leaders without a message, so that no partition wakes. */
record Roles(Visit visit, Writes writes) {

  static List<NodeId> voters(ClusterPartition partition) {
    return partition.replicas().stream()
        .filter(each -> each.role() == ClusterPartition.Role.VOTER)
        .map(ClusterPartition.Replica::node)
        .toList();
  }

  static boolean holds(ClusterPartition partition, NodeId node) {
    return partition.replicas().stream().anyMatch(each -> each.node().equals(node));
  }

  /** Returns the nodes that have not left, according to the map of a node. */
  static List<MappedNode> members(NodeProcess at) {
    return at.state().map().nodes().stream()
        .filter(each -> each.standing() != NodeStanding.GONE)
        .toList();
  }

  /** Returns the nodes that neither join nor leave. */
  static List<NodeId> up(NodeProcess at) {
    return members(at).stream()
        .filter(each -> each.standing() == NodeStanding.UP)
        .map(MappedNode::id)
        .toList();
  }

  /** Tells whether a partition has its voters, and neither has nor needs a plan. */
  static boolean isWhole(NodeProcess at, ClusterPartition partition) {
    List<NodeId> up = up(at);
    return partition.plan().isEmpty()
        && voters(partition).size() == partition.replicationFactor()
        && partition.replicas().stream().allMatch(each -> up.contains(each.node()));
  }

  /** Tells whether no repair, departure, split or merge can be due. */
  boolean isSettled(NodeProcess at) {
    return writes.hasFixedRanges()
        && !visit.site().anyHas(Site.Mark.DIVERGED)
        && up(at).size() == members(at).size()
        && up(at).size() == visit.nodes().size()
        && at.partitions().stream().allMatch(each -> isWhole(at, each) && allServe(each));
  }

  private boolean allServe(ClusterPartition partition) {
    return statusesOf(partition.id()).stream()
            .filter(each -> each.state() == PartitionStatus.State.RUNNING && each.caughtUp())
            .filter(each -> each.detail().isEmpty())
            .count()
        == partition.replicas().size();
  }

  /** Tells whether the shape of the run has a setting. */
  boolean sets(String path) {
    return visit.site().shape().settings().containsKey(path);
  }

  Machine machineOf(NodeId node) {
    return visit.site().serving().stream()
        .filter(each -> each.nodeId().equals(node.value()))
        .findAny()
        .orElseThrow(() -> new Visit.Inconclusive(node + " does not serve"));
  }

  /** Returns the zone that the settings of a node name. A node without one is a zone of its own. */
  String zoneOf(NodeId node) {
    return (String) machineOf(node).settings().getOrDefault("raft-actors.node.zone", node.value());
  }

  /** Returns the different values of {@code preferred-zone} with which the nodes have started. */
  List<String> preferredZones() {
    return visit.nodes().stream()
        .map(each -> each.system().settings().config())
        .map(config -> config.getString("raft-actors.leader-balancing.preferred-zone"))
        .distinct()
        .toList();
  }

  /** Returns the node that leads a partition, if exactly one node believes so. */
  Optional<NodeId> leaderOf(PartitionId partition) {
    List<NodeId> leading =
        visit.nodes().stream()
            .filter(each -> Monitor.get(each.system()).leads(partition))
            .map(each -> each.node().id())
            .toList();
    return leading.size() == 1 ? Optional.of(leading.get(0)) : Optional.empty();
  }

  long countLedBy(NodeProcess at, NodeId node) {
    Monitor monitor = Monitor.get(machineOf(node).process().system());
    return at.partitions().stream().filter(each -> monitor.leads(each.id())).count();
  }

  /** Returns the last status that each replica of a partition has published. */
  List<PartitionStatus> statusesOf(PartitionId partition) {
    return visit.nodes().stream()
        .filter(each -> each.node().partition(partition).isPresent())
        .flatMap(each -> Monitor.get(each.system()).replica(partition).stream())
        .map(ReplicaSample::status)
        .toList();
  }
}

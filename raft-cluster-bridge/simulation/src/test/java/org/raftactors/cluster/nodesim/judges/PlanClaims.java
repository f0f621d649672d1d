package org.raftactors.cluster.nodesim.judges;

import java.util.List;
import java.util.Optional;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * The {@link Claims} about plans and members, which must fit the map of the node that was asked.
 */
final class PlanClaims {

  static final List<String> CODES =
      List.of(
          "moving",
          "move-waits",
          "reshaping",
          "reshape-waits",
          "too-few-nodes",
          "placement-waits",
          "hot-key",
          "even-voters",
          "node-leaving",
          "node-drained");

  private final Site site;
  private final ClusterMap map;
  private final Troubles troubles;

  PlanClaims(Site site, Machine asked) {
    this.site = site;
    this.map = Troubles.mapOf(asked);
    this.troubles = new Troubles(site);
  }

  boolean refutes(Finding finding) {
    if (finding.code().startsWith("node-")) {
      return finding.node().map(map::node).filter(node -> holds(finding, node)).isEmpty();
    }
    return finding.partitions().isEmpty()
        || finding.partitions().stream()
            .map(map::partition)
            .anyMatch(partition -> partition == null || !holds(finding, partition));
  }

  private boolean holds(Finding finding, MappedNode node) {
    if (finding.code().equals("node-drained")) {
      return !node.mayLead();
    }
    boolean isReplaced =
        map.nodes().stream().anyMatch(each -> each.replaces().equals(Optional.of(node.id())));
    boolean mayLackNodes =
        map.partitions().all().stream().anyMatch(each -> map.factorOf(each) > staying().size());
    boolean canFinish =
        node.standing() == NodeStanding.LEAVING && troubles.areAllWell() && !mayLackNodes;
    return (node.standing() == NodeStanding.LEAVING || isReplaced)
        && (finding.severity() == Finding.Severity.INFO || !canFinish);
  }

  private boolean holds(Finding finding, MappedPartition partition) {
    boolean hasThePlan =
        partition
            .plan()
            .map(Plan::id)
            .equals(Optional.of(finding.figures().getOrDefault("plan", 0L)));
    int factor = map.factorOf(partition);
    return switch (finding.code()) {
      case "moving" -> partition.move().isPresent();
      case "move-waits" -> partition.move().isPresent() && !troubles.areAllWell();
      case "reshaping" -> hasThePlan;
      case "reshape-waits" -> hasThePlan && !troubles.areAllWell();
      case "too-few-nodes" -> needsAVoter(partition) && !hasAFreeNode(partition);
      case "placement-waits" ->
          !troubles.areAllWell() || reshapesByItself() || isLeftAlone(finding, factor);
      case "hot-key" -> reshapesByItself();
      case "even-voters" -> factor % 2 == 0 && voters(partition).size() == factor;
      default -> false;
    };
  }

  private List<NodeId> staying() {
    return map.nodes().stream()
        .filter(node -> node.standing() == NodeStanding.UP)
        .map(MappedNode::id)
        .toList();
  }

  private static List<NodeId> voters(MappedPartition partition) {
    return partition.replicas().stream()
        .filter(each -> each.role() == ReplicaRole.VOTER)
        .map(MappedReplica::node)
        .toList();
  }

  private boolean needsAVoter(MappedPartition partition) {
    return !troubles.isAtRest(partition)
        || !staying().containsAll(voters(partition))
        || voters(partition).size() < map.factorOf(partition);
  }

  private boolean hasAFreeNode(MappedPartition partition) {
    return staying().stream()
        .filter(node -> !voters(partition).contains(node))
        .flatMap(node -> troubles.machine(node.value()).stream())
        .anyMatch(each -> troubles.isWell(each) && Troubles.mapOf(each).version() == map.version());
  }

  /** These are the lasting reasons not to move a healthy partition. */
  private boolean isLeftAlone(Finding finding, int factor) {
    return finding.severity() == Finding.Severity.INFO
        && (factor < 3 || !map.isBalancing() || map.settings().containsKey(ClusterMap.HELD));
  }

  private boolean reshapesByItself() {
    return site.shape().settings().keySet().stream()
        .anyMatch(path -> path.startsWith("raft-actors.reshaping.automatic"));
  }
}

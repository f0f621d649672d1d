package org.raftactors.cluster.internal.runtime.explain;

import java.util.Optional;
import java.util.Set;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.internal.map.placement.Intent;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.cluster.internal.runtime.explain.Finding.Severity;
import org.raftactors.cluster.internal.runtime.explain.Findings.Problem;

/**
 * Finds out whether a node that leaves or is replaced gets there by itself. It runs after the rules
 * for partitions, whose findings it uses.
 *
 * @param seesAll false if the findings concern only one partition
 */
record MembershipRules(
    Survey survey, Explanation.Node node, Group system, boolean seesAll, Findings findings) {

  /** Problems that keep a replica from moving away. */
  private static final Set<Code> STANDSTILLS =
      Set.of(
          Code.NO_MAJORITY,
          Code.VOTERS_CUT_OFF,
          Code.DOUBTFUL_LOG_END,
          Code.MOVE_WAITS,
          Code.TOO_FEW_NODES,
          Code.PLACEMENT_WAITS,
          Code.RESHAPE_WAITS);

  void apply() {
    if (node.state() == ClusterNode.State.LEAVING) {
      leaving();
    } else {
      replaced();
    }
  }

  private Findings.Draft found(Severity severity, Code code, String predicate) {
    return findings.of(severity, code, node.id() + " " + predicate).at(node.id());
  }

  private boolean holds(PartitionId id) {
    MappedPartition partition = survey.map().partition(id);
    return partition != null && partition.replicaOn(node.id()) != null;
  }

  private void leaving() {
    long left = survey.map().partitions().all().stream().filter(each -> holds(each.id())).count();
    Optional<Problem> standstill = standstill();
    String advice =
        seesAll ? "Wait." : "Use `explain` without a partition to see whether it can finish.";
    found(
            standstill.isPresent() ? Severity.WARNING : Severity.INFO,
            Code.NODE_LEAVING,
            "is leaving, and has %s left to move%s"
                .formatted(
                    Words.count(left, "replica"),
                    standstill.map(cause -> ". It cannot finish: " + cause.text()).orElse("")))
        .figure("replicas", left)
        .report(
            "%s To keep the node instead, use the command `stay %s`."
                .formatted(standstill.map(Problem::remedy).orElse(advice), node.id()));
  }

  private Optional<Problem> standstill() {
    // Only a limited number of moves are open at a time, so a stuck move holds up later moves.
    boolean awaitsItsTurn =
        survey.placement().unbegun().stream()
            .anyMatch(
                wait ->
                    holds(wait.partition()) && wait.obstacle().equals(Intent.Obstacle.TURN.name()));
    return findings
        .firstWarning(STANDSTILLS, this::dependsOn)
        .or(
            () ->
                (system.lacksLeader()
                        ? Optional.of("the system partition has no leader")
                        : system.lackOfRoom())
                    .map(cause -> new Problem(cause, "Remove that cause.")))
        .or(() -> findings.firstWarning(Set.of(Code.MOVE_WAITS), any -> awaitsItsTurn));
  }

  /** A node also waits for the system partition, and for both partitions of a split or merge. */
  private boolean dependsOn(PartitionId id) {
    MappedPartition partition = survey.map().partition(id);
    return id.equals(ClusterMap.SYSTEM)
        || holds(id)
        || (partition != null
            && partition.plan().stream()
                .flatMap(plan -> plan.partitions().stream())
                .anyMatch(this::holds));
  }

  /** The cluster lets a replaced node leave as soon as the map allows that. */
  private void replaced() {
    ClusterMap map = survey.map();
    MappedNode old = map.node(node.id());
    for (MappedNode successor : survey.nodes()) {
      if (old != null
          && successor.standing() == NodeStanding.UP
          && successor.replaces().equals(Optional.of(old.id()))
          && SystemMachine.answer(
                  map, new SystemCommand.PutNode(map.version(), old.as(NodeStanding.LEAVING)))
              instanceof SystemAnswer.Refused refused) {
        found(
                Severity.WARNING,
                Code.NODE_LEAVING,
                "is to be replaced by %s, but cannot begin to leave: %s"
                    .formatted(successor.id(), refused.text()))
            .report("Remove that cause; then the replacement goes on by itself.");
      }
    }
  }
}

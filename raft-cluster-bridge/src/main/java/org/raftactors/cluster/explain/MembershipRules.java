package org.raftactors.cluster.explain;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.Explanation;
import org.raftactors.cluster.Finding.Severity;
import org.raftactors.cluster.placement.Intent;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedNode;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.cluster.system.NodeStanding;
import org.raftactors.cluster.system.ReplicaRole;
import org.raftactors.cluster.system.SystemAnswer;
import org.raftactors.cluster.system.SystemCommand;
import org.raftactors.cluster.system.SystemMachine;

/**
 * Finds out whether a node that leaves, is replaced or is drained gets there by itself. It runs
 * after the rules for partitions, whose findings it uses.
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
      return;
    } else if (node.drained()) {
      drained();
    }
    replaced();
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
    Optional<String> standstill = standstill();
    String advice =
        seesAll ? "Wait" : "Use `explain` without a partition to see whether it can finish";
    found(
            standstill.isPresent() ? Severity.WARNING : Severity.INFO,
            Code.NODE_LEAVING,
            "is leaving, and has %s left to move%s"
                .formatted(
                    Words.count(left, "replica"),
                    standstill.map(cause -> ". It cannot finish: " + cause).orElse("")))
        .figure("replicas", left)
        .remedy(
            "%s, or keep it with the command `stay %s`."
                .formatted(standstill.isPresent() ? wayOn() : advice, node.id()));
  }

  private String wayOn() {
    boolean hasBadDisk =
        survey.nodes().stream()
            .filter(each -> !each.id().equals(node.id()))
            .flatMap(each -> survey.facts(each.id()).disk().stream())
            .anyMatch(disk -> disk.verdict().isSlow() || !disk.verdict().takesWrites());
    return "Remove that cause"
        + (hasBadDisk
            ? " (if it is a disk, repair the bad disk or free space on it, add a node, or lower the"
                + " replication factor)"
            : "");
  }

  private Optional<String> standstill() {
    // Only a limited number of moves are open at a time, so a stuck move holds up later moves.
    boolean awaitsItsTurn =
        survey.placement().unbegun().stream()
            .anyMatch(
                wait ->
                    holds(wait.partition()) && wait.obstacle().equals(Intent.Obstacle.TURN.name()));
    return findings
        .firstWarning(STANDSTILLS, this::holds)
        .or(
            () ->
                system.leader().isEmpty()
                    ? Optional.of("the system partition has no leader")
                    : system.lackOfRoom())
        .or(() -> findings.firstWarning(Set.of(Code.MOVE_WAITS), any -> awaitsItsTurn));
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
            .remedy("Remove that cause; then the replacement goes on by itself.");
      }
    }
  }

  private void drained() {
    List<PartitionId> kept =
        node.leaders() == 0
            ? List.of()
            : survey.map().partitions().all().stream()
                .filter(this::hasNoOtherLeader)
                .map(MappedPartition::id)
                .toList();
    String undrain = "After its maintenance, use the command `undrain " + node.id() + "`.";
    if (kept.isEmpty()) {
      found(
              Severity.INFO,
              Code.NODE_DRAINED,
              "is drained, "
                  + (node.leaders() == 0
                      ? "so it gives every leadership away"
                      : "but still leads " + Words.count(node.leaders(), "partition")))
          .remedy(undrain);
    } else {
      found(
              Severity.WARNING,
              Code.NODE_DRAINED,
              "is drained, but cannot give away %s: no other voter is on a node that runs and may lead, and whose disk takes writes"
                  .formatted(Words.some(kept)))
          .remedy(
              "Start or undrain the nodes of the other voters, repair their disks, raise the"
                  + " replication factor, or use"
                  + " the command `move`. "
                  + undrain);
    }
  }

  private boolean hasNoOtherLeader(MappedPartition partition) {
    MappedReplica own = partition.replicaOn(node.id());
    return own != null
        && own.role() == ReplicaRole.VOTER
        && partition.replicas().stream()
            .filter(each -> each.role() == ReplicaRole.VOTER)
            .filter(
                each ->
                    survey.facts(each.node()).disk().map(NodeFacts.Disk::verdict).stream()
                        .allMatch(
                            disk ->
                                partition.id().equals(ClusterMap.SYSTEM)
                                    ? disk.stores()
                                    : disk.takesWrites()))
            .map(each -> survey.map().node(each.node()))
            .noneMatch(
                other -> other != null && other.mayLead() && survey.answer(other.id()).runs());
  }
}

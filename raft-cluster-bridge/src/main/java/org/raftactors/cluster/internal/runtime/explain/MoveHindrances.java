package org.raftactors.cluster.internal.runtime.explain;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.PlanWait;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.runtime.explain.Group.Member;

/** Finds out what the open move of a partition waits for, and what ends the wait. */
record MoveHindrances(Survey survey, Group group, Group system, Findings findings) {

  private static final Set<Code> UNABLE =
      Set.of(Code.STATE_MACHINE_HUNG, Code.STATE_MACHINE_BLOCKED);

  /** Returns the first hindrance, given the replicas that do not have their part in the log yet. */
  Optional<Hindrance> find(List<Member> arriving) {
    return Hindrance.withoutLeader(
            system, "the system partition, which directs moves, has no leader")
        .or(() -> Hindrance.withoutLeader(group, "the partition has no leader"))
        .or(
            () ->
                system
                    .lackOfRoom()
                    .or(group::lackOfRoom)
                    .map(
                        cause ->
                            new Hindrance(
                                cause, " Until then, the move cannot be given up either.")))
        .or(() -> Hindrance.beyondACut(survey, group, system))
        .or(
            () ->
                arriving.stream()
                    .flatMap(each -> group.delay(each).or(() -> inability(each)).stream())
                    .findFirst()
                    .or(this::ofTheRemainingVoters)
                    .or(() -> toldByTheDirector().map(PlanWait::text))
                    .map(cause -> new Hindrance(cause, waysOut())));
  }

  private Optional<String> inability(Member member) {
    return findings.hasWarningAt(member.node(), group.id(), UNABLE)
        ? Optional.of("the state machine on " + member.node() + " hangs or is blocked")
        : Optional.empty();
  }

  private Optional<PlanWait> toldByTheDirector() {
    return survey.waitOf(plan());
  }

  private long plan() {
    return group.mapped().move().orElseThrow().id();
  }

  private List<Member> remaining() {
    return group.mapped().replicas().stream()
        .filter(each -> each.role() == ReplicaRole.VOTER)
        .flatMap(each -> group.member(each.id()).stream())
        .toList();
  }

  private Optional<String> trouble(Member voter) {
    return group.blockage(voter).or(() -> group.snapshotTrouble(voter));
  }

  /** A leader changes its voters only if a majority of the new ones answers it. */
  private Optional<String> ofTheRemainingVoters() {
    List<String> causes = remaining().stream().flatMap(each -> trouble(each).stream()).toList();
    return causes.isEmpty() || 2 * causes.size() < remaining().size()
        ? Optional.empty()
        : Optional.of("the voters that stay would be no majority, since " + Words.all(causes));
  }

  /** Only a move whose new voter still learns can be cancelled. */
  private String waysOut() {
    if (remaining().stream().anyMatch(each -> !group.votes(each.id()))) {
      return " A move that makes no progress is given up after raft-actors.node.repair-after, or"
          + " later if it has failed before."
          + (group.isSystem() ? "" : " The command `cancel %s` gives it up now.".formatted(plan()));
    }
    MappedReplica going =
        group.mapped().replicas().stream()
            .filter(each -> each.role() != ReplicaRole.VOTER && group.votes(each.id()))
            .findFirst()
            .orElse(null);
    if (going == null || group.isJoint()) {
      return " This step of the move cannot be cancelled.";
    }
    List<NodeId> weak = weakNodes();
    MappedNode node = survey.map().node(going.node());
    boolean leaves = node != null && node.standing() == NodeStanding.LEAVING;
    return (leaves && weak.stream().anyMatch(this::hasBadDisk) ? besideABadDisk(going.node()) : "")
        + weak.stream()
            .filter(each -> !isShortOfRoom(each))
            .findFirst()
            .map(this::givingUp)
            .orElse("");
  }

  /**
   * Returns the nodes of the remaining voters for which the move waits. The node that directs the
   * move knows them best, but does not know whom the partition's leader hears.
   */
  private List<NodeId> weakNodes() {
    List<NodeId> told = toldByTheDirector().orElse(PlanWait.NONE).weak();
    List<NodeId> named = remaining().stream().map(Member::node).filter(told::contains).toList();
    return named.isEmpty()
        ? remaining().stream().filter(each -> trouble(each).isPresent()).map(Member::node).toList()
        : named;
  }

  private boolean hasBadDisk(NodeId node) {
    return isShortOfRoom(node)
        || survey.facts(node).disk().map(NodeFacts.Disk::verdict).stream()
            .anyMatch(disk -> disk.isSlow() || disk.isBroken());
  }

  /** Only the node that directs the move knows of a lack of room for snapshots. */
  private boolean isShortOfRoom(NodeId node) {
    return survey.facts(node).disk().filter(NodeFacts.Disk::low).isPresent()
        || toldByTheDirector().orElse(PlanWait.NONE).shortOfRoom().contains(node);
  }

  /** No node can join during a move of the system partition, whose factor is fixed, too. */
  private String besideABadDisk(NodeId leaving) {
    int fewer = group.voters().size() - 2;
    String shrink =
        fewer < 1
            ? ""
            : ", or lower the replication factor with the command "
                + Hindrance.factorCommand(group.mapped(), fewer);
    return " To finish the leave, repair the bad disk or free space on it%s."
            .formatted(group.isSystem() ? "" : ", or add a node" + shrink)
        + " After the command `stay %s`, a voter with a bad disk is given up at once."
            .formatted(leaving);
  }

  private String givingUp(NodeId node) {
    boolean isSilent =
        system
            .leader()
            .flatMap(director -> survey.facts(director.node()).peer(node))
            .filter(NodeFacts.Peer::absent)
            .isPresent();
    return Hindrance.replacing(node, group, system)
        + (isSilent
            ? " The voter on %s is given up instead after raft-actors.node.repair-after."
                .formatted(node)
            : "");
  }
}

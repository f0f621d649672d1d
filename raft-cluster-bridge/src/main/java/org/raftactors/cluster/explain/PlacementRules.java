package org.raftactors.cluster.explain;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.explain.Group.Member;
import org.raftactors.cluster.placement.Intent;
import org.raftactors.cluster.system.MappedNode;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.cluster.system.NodeStanding;
import org.raftactors.cluster.system.ReplicaRole;

/** Finds out how far the move of a replica is, and what it waits for. */
record PlacementRules(
    Survey survey,
    Group group,
    Group system,
    List<PlacementFacts.Unbegun> waits,
    Findings findings) {

  private static final Set<Code> UNABLE =
      Set.of(Code.STATE_MACHINE_HUNG, Code.STATE_MACHINE_BLOCKED);

  void apply() {
    describe(group).ifPresentOrElse(this::moving, this::atRest);
  }

  /** The open move of a partition, as in "from n2 to n4". */
  static Optional<String> describe(Group group) {
    if (group.mapped().move().isEmpty()) {
      return Optional.empty();
    }
    List<NodeId> from =
        group.mapped().replicas().stream()
            .filter(each -> each.role() == ReplicaRole.LEAVING)
            .map(MappedReplica::node)
            .toList();
    List<NodeId> to = arriving(group).stream().map(Member::node).toList();
    String way =
        (from.isEmpty() ? "" : "from " + Words.all(from))
            + (to.isEmpty() ? "" : " to " + Words.all(to));
    return Optional.of(way.isEmpty() ? "into its new role" : way.strip());
  }

  /** Replicas that do not have their part in the log yet. */
  private static List<Member> arriving(Group group) {
    return group.mapped().replicas().stream()
        .filter(each -> each.role() != ReplicaRole.LEAVING && !group.votes(each.id()))
        .filter(
            each ->
                each.role() == ReplicaRole.VOTER
                    || group.statuses().noneMatch(status -> status.learners().contains(each.id())))
        .flatMap(each -> group.member(each.id()).stream())
        .toList();
  }

  /** The cause of a wait, and what ends it. */
  private record Hindrance(String cause, String remedy) {}

  private void moving(String way) {
    Optional<Hindrance> hindrance = hindrance();
    if (hindrance.isPresent()) {
      String cause = hindrance.get().cause();
      findings
          .warning(
              Code.MOVE_WAITS,
              "The move of a replica of %s %s waits: %s".formatted(group.id(), way, cause))
          .in(group.id())
          .cause(List.of(way, cause))
          .remedy(
              "Remove that cause; then the move goes on by itself. "
                  + besideABadDisk()
                  + hindrance.get().remedy());
    } else {
      findings
          .info(Code.MOVING, "A replica of %s moves %s".formatted(group.id(), way))
          .in(group.id())
          .cause(way)
          .remedy("Wait. A new replica gets all data before an old one is given up.");
    }
  }

  private Optional<Hindrance> hindrance() {
    if (system.leader().isEmpty()) {
      return Optional.of(
          new Hindrance(
              "the system partition, which directs moves, has no leader", withoutMajority(system)));
    } else if (group.leader().isEmpty()) {
      return Optional.of(new Hindrance("the partition has no leader", withoutMajority(group)));
    }
    return system
        .lackOfRoom()
        .or(group::lackOfRoom)
        .map(cause -> new Hindrance(cause, "Until then, the move cannot be given up either."))
        .or(
            () ->
                arriving(group).stream()
                    .flatMap(each -> group.delay(each).or(() -> inability(each)).stream())
                    .findFirst()
                    .map(this::withItsWayOut))
        .or(this::ofTheRemainingVoters)
        .or(
            () ->
                group
                    .mapped()
                    .move()
                    .flatMap(move -> survey.placement().waitOf(move.id()))
                    .map(this::withItsWayOut));
  }

  /** Names what lets a node leave if the partition would then depend on a bad disk. */
  private String besideABadDisk() {
    boolean leaves =
        group.mapped().replicas().stream()
            .map(each -> survey.map().node(each.node()))
            .anyMatch(node -> node != null && node.standing() == NodeStanding.LEAVING);
    boolean hasBadDisk =
        group.mapped().replicas().stream()
            .filter(each -> each.role() == ReplicaRole.VOTER)
            .flatMap(each -> survey.facts(each.node()).disk().stream())
            .anyMatch(disk -> disk.verdict().isSlow() || !disk.verdict().takesWrites());
    if (!leaves || !hasBadDisk) {
      return "";
    }
    boolean canShrink = !group.isSystem() && survey.map().factorOf(group.mapped()) > 1;
    return "To finish the leave, repair the bad disk or free space on it, or add a node%s. "
        .formatted(
            canShrink
                ? ", or lower the replication factor with the command "
                    + group.mapped().factorCommand()
                : "");
  }

  /** The way out for a partition whose majority does not come back. */
  static String withoutMajority(Group group) {
    return "If a majority is gone for good, "
        + group
            .mapped()
            .name()
            .map(
                name ->
                    "the command `remove` deletes the partition, and `recover` keeps what is left.")
            .orElse("only the command `recover` helps.");
  }

  private Optional<String> inability(Member member) {
    return findings.hasWarningAt(member.node(), group.id(), UNABLE)
        ? Optional.of("the state machine on " + member.node() + " hangs or is blocked")
        : Optional.empty();
  }

  /** Only a move whose new voter still learns can be cancelled. */
  private Hindrance withItsWayOut(String cause) {
    List<MappedReplica> replicas = group.mapped().replicas();
    if (replicas.stream()
        .anyMatch(each -> each.role() == ReplicaRole.VOTER && !group.votes(each.id()))) {
      return new Hindrance(
          cause,
          "A move that makes no progress is given up after raft-actors.node.repair-after, or later"
              + " if it has failed before."
              + (group.isSystem() ? "" : " The command `cancel` gives it up now."));
    }
    List<MappedReplica> going =
        replicas.stream()
            .filter(each -> each.role() != ReplicaRole.VOTER && group.votes(each.id()))
            .toList();
    if (going.isEmpty()) {
      return new Hindrance(cause, "This step of the move cannot be cancelled.");
    }
    MappedNode node = survey.map().node(going.get(0).node());
    return new Hindrance(
        cause,
        "If a node is gone for good, start a new node that replaces it. Then, or after"
            + " raft-actors.node.repair-after, a voter that stores nothing is given up instead."
            + (node != null && node.standing() == NodeStanding.LEAVING
                ? " After the command `stay %s`, a voter with a bad disk is given up at once."
                    .formatted(node.id())
                : ""));
  }

  /** A leader changes its voters only if a majority of the new ones answers it. */
  private Optional<Hindrance> ofTheRemainingVoters() {
    List<Member> remaining =
        group.mapped().replicas().stream()
            .filter(each -> each.role() == ReplicaRole.VOTER)
            .flatMap(each -> group.member(each.id()).stream())
            .toList();
    List<String> causes =
        remaining.stream()
            .flatMap(each -> group.blockage(each).or(() -> group.snapshotTrouble(each)).stream())
            .toList();
    return causes.isEmpty() || 2 * causes.size() < remaining.size()
        ? Optional.empty()
        : Optional.of(
            withItsWayOut("the voters that stay would be no majority, since " + Words.all(causes)));
  }

  private void atRest() {
    boolean told = lacksNodes();
    for (PlacementFacts.Unbegun wait : waits) {
      if (!told || !wait.obstacle().equals(Intent.Obstacle.NO_NODE.name())) {
        WaitRules.add(wait, findings);
      }
    }
  }

  /** A move that is needed does not begin without a node to move to. */
  private boolean lacksNodes() {
    long staying =
        group.voters().stream()
            .map(voter -> survey.map().node(voter.node()))
            .filter(node -> node != null && node.standing() != NodeStanding.LEAVING)
            .count();
    int wanted = survey.map().factorOf(group.mapped());
    if (group.isSystem() || staying >= wanted) {
      return false;
    }
    boolean hasTarget =
        survey.nodes().stream()
            .anyMatch(
                node ->
                    node.standing() != NodeStanding.LEAVING
                        && survey.answer(node.id()).runs()
                        && group.voters().stream()
                            .noneMatch(voter -> voter.node().equals(node.id())));
    if (!hasTarget) {
      findings
          .warning(
              Code.TOO_FEW_NODES,
              "%s is to have %s, but has %d on nodes that stay, and no other node is up to take one"
                  .formatted(group.id(), Words.count(wanted, "voter"), staying))
          .in(group.id())
          .cause(List.of(wanted, staying))
          .figure("voters", staying)
          .figure("votersWanted", wanted)
          .remedy(
              "Start or add a node, or lower the number with the command "
                  + group.mapped().factorCommand()
                  + ".");
    }
    return !hasTarget;
  }
}

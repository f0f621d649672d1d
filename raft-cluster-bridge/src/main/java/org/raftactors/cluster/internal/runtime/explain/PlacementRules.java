package org.raftactors.cluster.internal.runtime.explain;

import java.util.List;
import java.util.Optional;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.Intent;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.runtime.explain.Group.Member;

/** Finds out how far the move of a replica is, and what it waits for. */
record PlacementRules(
    Survey survey,
    Group group,
    Group system,
    List<PlacementFacts.Unbegun> waits,
    Findings findings) {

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

  private void moving(String way) {
    Optional<Hindrance> hindrance =
        new MoveHindrances(survey, group, system, findings).find(arriving(group));
    if (hindrance.isPresent()) {
      String cause = hindrance.get().cause();
      findings
          .warning(
              Code.MOVE_WAITS,
              "The move of a replica of %s %s waits: %s".formatted(group.id(), way, cause))
          .in(group.id())
          .cause(List.of(way, cause))
          .report(
              "Remove that cause; then the move goes on by itself." + hindrance.get().waysOut());
    } else {
      findings
          .info(Code.MOVING, "A replica of %s moves %s".formatted(group.id(), way))
          .in(group.id())
          .cause(way)
          .report("Wait. A new replica gets all data before an old one is given up.");
    }
  }

  private void atRest() {
    boolean told = lacksNodes();
    for (PlacementFacts.Unbegun wait : waits) {
      if (!told || !wait.obstacle().equals(Intent.Obstacle.NO_NODE.name())) {
        WaitRules.add(wait, group, findings);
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
                        && survey.answer(node.id()).mayRun()
                        && group.voters().stream()
                            .noneMatch(voter -> voter.node().equals(node.id())));
    if (!hasTarget) {
      findings
          .warning(
              Code.TOO_FEW_NODES,
              "%s is to have %s, but has %s on nodes that stay, and no other node is up to take one"
                  .formatted(group.id(), Words.count(wanted, "voter"), staying))
          .in(group.id())
          .cause(List.of(wanted, staying))
          .figure("voters", staying)
          .figure("votersWanted", wanted)
          .report(
              staying == 0
                  ? "Start or add a node."
                  : "Start or add a node, or lower the number with the command %s."
                      .formatted(Hindrance.factorCommand(group.mapped(), staying)));
    }
    return !hasTarget;
  }
}

package org.raftactors.cluster.internal.runtime.explain;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.runtime.explain.Finding.Severity;
import org.raftactors.cluster.internal.runtime.explain.Group.Member;
import org.raftactors.internal.core.MachineCondition;

/** Finds out why a partition has no leader, and whether it is about to lose the one it has. */
record LeaderRules(Survey survey, Group group, Findings findings) {

  /** Several rounds of an election with the default timeouts. */
  static final long LONG_ELECTION_MILLIS = 10_000;

  /** More than a restart of all nodes, one by one, shows to any of them. */
  private static final int MANY_TERMS = 5;

  void apply() {
    if (!group.lacksLeader()) {
      noSpareVoter();
    } else if (!group.isMajority(group::canVote)) {
      noMajority();
    } else if (!canElect(group::canVote)) {
      cutOff();
    } else if (!canElect(each -> group.canVote(each) && awaitedBy(each).isEmpty())) {
      group.voters().stream()
          .filter(each -> group.canVote(each) && !awaitedBy(each).isEmpty())
          .forEach(this::doubtfulEnd);
    } else if (group.isDeferred()) {
      noSpareVoter();
    } else {
      electing();
    }
    unstable();
  }

  private Findings.Draft noLeader(Severity severity, Code code, String cause) {

    String text =
        "%s has no leader%s: %s.%s"
            .formatted(
                group.id(),
                mayHaveUnseenLeader() ? " that " + survey.self() + " can reach" : "",
                cause,
                group.isSystem()
                    ? " It is the system partition: until it has one, no node joins or leaves and"
                        + " no replica moves."
                    : "");
    return findings
        .of(severity, code, text)
        .in(group.id())
        .cause(List.of(cause, group.isSystem()))
        .figure("leaderlessMillis", leaderlessMillis());
  }

  /** Voters that have not answered may well have a leader among themselves. */
  private boolean mayHaveUnseenLeader() {
    return group.isMajority(each -> !survey.answer(each.node()).hasAnswered());
  }

  private long leaderlessMillis() {
    return group.voters().stream()
        .flatMap(each -> each.inner().stream())
        .mapToLong(ReplicaFacts.Inner::leaderlessMillis)
        .filter(millis -> millis > 0)
        .min()
        .orElse(0);
  }

  private void noMajority() {
    Group.Shortfall able = group.shortfall(group::canVote).orElseThrow();
    noLeader(
            group.outage(),
            Code.NO_MAJORITY,
            "%s of its %s can vote, which is no majority (%s)%s"
                .formatted(
                    able.count(),
                    Words.count(able.voters(), able.noun()),
                    String.join("; ", group.obstacles()),
                    group.isJoint()
                        ? ". Its voters are changing, so it needs a majority of both the old and"
                            + " the new voters"
                        : ""))
        .figure("voters", able.voters())
        .figure("votersAble", able.count())
        .report(
            group.awaitsAFix()
                ? Hindrance.FIX.strip()
                : (mayHaveUnseenLeader()
                        ? "Ask the other nodes, too: they may have a leader. "
                        : "")
                    + "Bring these voters back, and delete no data. Only if a majority is lost"
                    + " for good, use the command `recover` or restore a backup.");
  }

  /** Tells whether any of some voters exchanges messages with enough of them for a majority. */
  private boolean canElect(Predicate<Member> votes) {
    return group.voters().stream()
        .filter(votes)
        .anyMatch(
            candidate ->
                group.isMajority(votes.and(each -> !survey.areCut(candidate.node(), each.node()))));
  }

  private void cutOff() {
    List<NodeId> nodes = group.voters().stream().filter(group::canVote).map(Member::node).toList();
    noLeader(
            group.outage(),
            Code.VOTERS_CUT_OFF,
            "its voters on %s run, but none exchanges messages with a majority"
                .formatted(Words.all(nodes)))
        .report("Repair the network between these nodes, in both directions.");
  }

  /** Returns the voters whose logs a cautious voter must see before it votes, and cannot see. */
  private List<Member> awaitedBy(Member voter) {
    if (voter.inner().filter(ReplicaFacts.Inner::cautious).isEmpty()) {
      return List.of();
    }
    return group.voters().stream()
        .filter(other -> !group.canVote(other) || survey.areCut(voter.node(), other.node()))
        .toList();
  }

  private void doubtfulEnd(Member member) {
    NodeId node = member.node();
    List<Member> missing = awaitedBy(member);
    List<String> causes =
        missing.stream()
            .map(
                each ->
                    group.obstacleToVoting(each).orElse(each.node() + " is cut off from " + node))
            .toList();
    noLeader(
            group.outage(),
            Code.DOUBTFUL_LOG_END,
            "%s may have lost its last acknowledged write in a power cut, so it votes only once it has seen the logs of all other voters, but %s"
                .formatted(node, Words.all(causes)))
        .at(node)
        .report(
            "Bring back %s. If that is impossible, stop %s, delete the file named here and start it again; that write may be lost then. %s"
                .formatted(
                    Words.all(missing.stream().map(Member::node).toList()),
                    node,
                    survey.facts(node).disk().map(NodeFacts.Disk::doubtfulEnd).orElse(""))
                .strip());
  }

  private void electing() {
    List<String> delays = new ArrayList<>();
    for (Member voter : group.voters()) {
      group
          .delay(voter)
          .or(
              () ->
                  voter
                      .status()
                      .filter(status -> !status.detail().isEmpty())
                      .map(status -> "the state machine on " + voter.node() + " does not serve"))
          .ifPresent(delays::add);
    }
    String causes = delays.isEmpty() ? "" : " (" + String.join("; ", delays) + ")";
    if (group.voters().stream().filter(group::canVote).allMatch(LeaderRules::cannotLead)) {
      noLeader(
              group.outage(),
              Code.ELECTING,
              "a majority can vote, but none of them can lead" + causes)
          .report("Repair the state machines, as their own findings describe.");
    } else if (leaderlessMillis() < LONG_ELECTION_MILLIS) {
      noLeader(
              Severity.WARNING,
              Code.ELECTING,
              "a majority can vote, and an election is under way" + causes)
          .report("Ask again in a few seconds.");
    } else {
      noLeader(
              group.outage(),
              Code.ELECTING,
              "a majority can vote, but its elections keep failing" + causes)
          .report(
              (delays.isEmpty() ? "Read" : "Remove the causes in parentheses first. Then read")
                  + " the partition's events, and look for slow disks, pauses and round trips near"
                  + " raft-actors.partition.election-timeout-min.");
    }
  }

  private static boolean cannotLead(Member voter) {
    return voter.machineIs(MachineCondition.BLOCKED)
        || voter.machineIs(MachineCondition.MISSING)
        || voter.machineIs(MachineCondition.STALLED);
  }

  private void noSpareVoter() {
    List<String> obstacles =
        group.voters().stream().flatMap(each -> group.blockage(each).stream()).toList();
    boolean hasSpare =
        group.voters().stream()
            .allMatch(
                next ->
                    group.isMajority(
                        each -> group.blockage(each).isEmpty() && !each.id().equals(next.id())));
    if (!obstacles.isEmpty() && !hasSpare) {
      boolean stores = group.isMajority(each -> group.blockage(each).isEmpty());
      findings
          .warning(
              Code.NO_SPARE_VOTER,
              "%s %s, since %s"
                  .formatted(
                      group.id(),
                      stores
                          ? "can bear the loss of no further voter"
                          : "has no majority of voters that are known to store writes",
                      Words.all(obstacles)))
          .in(group.id())
          .cause(obstacles)
          .report(
              stores
                  ? "Stop no other node until that is repaired."
                  : "Repair these nodes, and stop no other node.");
    }
  }

  private void unstable() {
    long terms =
        group.members().stream()
            .flatMap(each -> each.inner().stream())
            .mapToLong(ReplicaFacts.Inner::recentTerms)
            .max()
            .orElse(0);
    if (terms >= MANY_TERMS) {
      findings
          .warning(
              Code.UNSTABLE_LEADER,
              "%s keeps electing: it has had at least %s terms in the last %s"
                  .formatted(group.id(), terms, Words.time(ReplicaFacts.RECENTLY.toMillis())))
          .in(group.id())
          .figure("terms", terms)
          .report(
              "Read the partition's events, which say why each leader stepped down. Unless nodes"
                  + " were restarted, look for pauses, slow disks and lost packets.");
    }
  }
}

package org.raftactors.cluster.internal.runtime.explain;

import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.internal.runtime.explain.Group.Member;

/** Finds out why a leader commits late or not at all, and why its followers are behind. */
record WriteRules(Survey survey, Group group, Findings findings) {

  private static final long LONG_WAIT_MILLIS = 2_000;

  void apply() {
    Member leader = group.leader().orElse(null);
    if (leader == null || leader.facts().isEmpty()) {
      return;
    }
    survey.facts(leader.node()).disk().ifPresent(disk -> rejected(leader, disk));
    ReplicaFacts facts = leader.facts().get();
    facts
        .earlier()
        .ifPresent(
            earlier -> {
              if (facts.status().commitIndex() < earlier.lastIndex()) {
                waiting(facts);
              }
              group.members().stream()
                  .filter(
                      each ->
                          !group.leads(each)
                              && group.takesPart(each)
                              && lacks(each, earlier.commitIndex()))
                  .forEach(each -> behind(each, facts.status()));
            });
  }

  /** The system partition takes proposals for longer than the others. */
  private void rejected(Member leader, NodeFacts.Disk disk) {
    if (!(group.isSystem() ? disk.full() : disk.low())) {
      return;
    }
    String what = group.isSystem() ? "changes of the cluster, such as joins," : "writes";
    findings
        .of(
            group.outage(),
            Code.WRITES_REJECTED,
            "%s rejects %s with NO_SPACE: the disk of its leader %s is nearly full"
                .formatted(group.id(), what, leader.node()))
        .in(group.id())
        .at(leader.node())
        .report(
            "Make room on that disk"
                + (disk.full() ? "" : ", or let a node with room join and this node leave")
                + (group.isSystem() ? "." : ". Commands that delete data are rejected, too.")
                + (group.voters().size() > 1
                    ? " Meanwhile the leader hands over, which helps if another voter has room."
                    : ""));
  }

  private boolean lacks(Member member, long index) {
    return group.matchIndex(member).filter(match -> match < index).isPresent();
  }

  private void waiting(ReplicaFacts leader) {
    PartitionStatus status = leader.status();
    List<String> causes =
        group.voters().stream()
            .filter(voter -> lacks(voter, status.commitIndex() + 1))
            .map(voter -> group.delay(voter).orElse(voter.node() + " is behind"))
            .toList();
    long waited =
        Math.max(
            ReplicaFacts.WINDOW.toMillis(),
            leader.inner().map(ReplicaFacts.Inner::commitWaitMillis).orElse(0L));
    long entries = status.lastIndex() - status.commitIndex();
    findings
        .of(
            waited < LONG_WAIT_MILLIS ? Finding.Severity.WARNING : group.outage(),
            Code.WRITES_WAIT,
            "Writes to %s have waited for %s or more until a majority stores %s%s"
                .formatted(
                    group.id(),
                    Words.time(waited),
                    Words.entries(entries),
                    causes.isEmpty() ? "" : ": " + String.join("; ", causes)))
        .in(group.id())
        .cause(causes)
        .figure("uncommittedEntries", entries)
        .figure("waitMillis", waited)
        .report(
            "Repair the nodes named here. Waiting writes may still be committed: do not take them"
                + " as failed.");
  }

  private void behind(Member member, PartitionStatus leader) {
    PartitionStatus own = member.status().orElseThrow();
    long match = group.matchIndex(member).orElseThrow();
    // A follower learns that entries are committed also before its own disk has them.
    long stored = Math.min(own.commitIndex(), own.durableIndex());
    long entries = leader.commitIndex() - Math.max(match, stored);
    if (entries <= 0) {
      return; // it has them, and the leader has yet to learn that
    }
    Optional<String> delay = group.delay(member);
    boolean expected = delay.isEmpty() && (!own.caughtUp() || !group.votes(member.id()));
    findings
        .of(
            expected ? Finding.Severity.INFO : Finding.Severity.WARNING,
            Code.REPLICA_BEHIND,
            "The replica of %s on %s is %s behind: %s"
                .formatted(
                    group.id(),
                    member.node(),
                    Words.entries(entries),
                    delay.orElseGet(() -> progress(own, leader))))
        .in(group.id())
        .at(member.node())
        .cause(delay)
        .figure("entriesBehind", entries)
        .report(
            delay.isPresent()
                ? "Remove that cause; then the replica catches up by itself."
                : "Wait. If the gap does not shrink, check the network and the load of this node,"
                    + " and the limits in raft-actors.snapshots.");
  }

  private static String progress(PartitionStatus own, PartitionStatus leader) {
    PartitionStatus.Snapshots snapshots = own.snapshots();
    if (snapshots.receivingBytes() > 0) {
      return "it has received %s of a snapshot of %s"
          .formatted(Words.size(snapshots.receivedBytes()), Words.size(snapshots.receivingBytes()));
    } else if (snapshots.installing()) {
      return "its state machine takes over a snapshot";
    } else if (own.lastIndex() < leader.snapshots().baseIndex()) {
      return "the leader's log no longer has what it lacks, so it waits for a snapshot";
    }
    return own.leader().isEmpty()
        ? "it does not hear the leader"
        : "it catches up from the leader's log";
  }
}

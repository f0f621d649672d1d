package org.raftactors.cluster.internal.runtime.explain;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionStatus;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.monitoring.FailurePhrases;
import org.raftactors.internal.support.monitoring.Setbacks;

/**
 * A replica at two moments. A backlog alone says nothing, since a busy replica always has one. Work
 * that was there at the first look and is not done at the second has waited for {@link #WINDOW}.
 *
 * @param status at the second look
 * @param earlier at the first; empty if there was only one, or the term has changed
 * @param inner empty for a replica of a release that does not tell
 */
public record ReplicaFacts(
    PartitionStatus status, Optional<Earlier> earlier, Optional<Inner> inner) {

  /** Least time between the two looks. */
  public static final Duration WINDOW = Duration.ofMillis(500);

  /** Time over which terms are counted. */
  public static final Duration RECENTLY = Duration.ofMinutes(5);

  /** Indexes at the first look. */
  public record Earlier(long lastIndex, long durableIndex, long commitIndex, long appliedIndex) {}

  /**
   * State that the status leaves out.
   *
   * @param machine name of its {@link MachineCondition}
   * @param cautious true if it may lack the end of its log, and votes accordingly
   * @param hearsLeader true if it has heard a leader within its election timeout
   * @param leaderlessMillis time for which it has known no leader
   * @param commitWaitMillis age of the oldest write that it has not committed as the leader
   * @param recentTerms number of terms that it has seen within {@link #RECENTLY}
   * @param setbacks empty for a replica of release 0.2.0
   * @param uncommitted the voters of a change that is in its log, but is not committed; always
   *     empty from releases before 0.4.0
   * @param failure name of its {@link FailureCode}; empty from 0.4.0 and earlier
   */
  public record Inner(
      String machine,
      boolean cautious,
      boolean hearsLeader,
      long leaderlessMillis,
      long commitWaitMillis,
      long recentTerms,
      Optional<Setbacks> setbacks,
      Optional<Voters> uncommitted,
      Optional<String> failure) {}

  /**
   * The voters of a configuration.
   *
   * @param outgoing the old voters during a change, whose majority is needed too; otherwise empty
   */
  public record Voters(List<ReplicaId> voters, List<ReplicaId> outgoing) {}

  /**
   * Returns each set of voters of which this replica needs a majority, the new voters first. A
   * change counts as soon as it is in the log, but the status shows only committed changes.
   */
  List<List<ReplicaId>> quorums() {
    Voters inForce =
        inner
            .flatMap(Inner::uncommitted)
            .orElseGet(() -> new Voters(status.voters(), status.outgoing().orElse(List.of())));
    return inForce.outgoing().isEmpty()
        ? List.of(inForce.voters())
        : List.of(inForce.voters(), inForce.outgoing());
  }

  /** Of a single look. */
  public static ReplicaFacts of(PartitionStatus status) {
    return new ReplicaFacts(status, Optional.empty(), Optional.empty());
  }

  /** Adds the second look. */
  public ReplicaFacts then(PartitionStatus later) {
    Earlier first =
        new Earlier(
            status.lastIndex(), status.durableIndex(), status.commitIndex(), status.appliedIndex());
    return new ReplicaFacts(
        later, later.term() == status.term() ? Optional.of(first) : Optional.empty(), inner);
  }

  /** Tells whether it has work under way, so that a second look says more. */
  public boolean hasBacklog() {
    return status.appliedIndex() < status.lastIndex()
        || status.peers().stream().anyMatch(peer -> peer.matchIndex() < status.lastIndex());
  }

  FailureCode failure() {
    return inner
        .flatMap(Inner::failure)
        .map(FailureCode::named)
        .orElseGet(() -> FailurePhrases.codeOf(status));
  }

  boolean machineIs(MachineCondition condition) {
    return inner.filter(told -> told.machine().equals(condition.name())).isPresent();
  }
}

package org.raftactors.internal.core;

import org.raftactors.internal.core.invariant.Invariant;
import org.raftactors.internal.core.invariant.InvariantViolation;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.membership.Configurations;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.HardState;

/**
 * The shape of a legal state, checked after every step, also in production: a few comparisons of
 * numbers. One method for each property, named as in the paper where it has a name there. The
 * checks of each step use no lambda, which only the second compiler would not allocate.
 */
final class RaftStateChecker {

  private final ReplicaState state;
  private final ApplyPipeline applying;
  private final SnapshotInstall installation;

  private HardState previousHardState;
  private long previousCommitIndex;
  private long previousLastIndex;
  private boolean previouslyLeader;
  private long previousConfigurationIndex;

  RaftStateChecker(ReplicaState state, ApplyPipeline applying, SnapshotInstall installation) {
    this.state = state;
    this.applying = applying;
    this.installation = installation;
    this.previousHardState = state.hardState();
    this.previousConfigurationIndex = state.log.configurations().latestIndex();
  }

  /** Journal and log of a core that starts belong together. */
  static void checkStart(DurableState durable, RaftLog log) {
    Invariant.check(
        durable.last().equals(log.last()),
        () -> "journal ends at " + durable.last() + " but the log at " + log.last());
    Invariant.check(
        durable.base().equals(log.base()),
        () -> "journal stands on " + durable.base() + " but the log on " + log.base());
    Invariant.check(
        durable.configurations().latestIndex() == log.configurations().latestIndex(),
        () ->
            "the latest configuration of the journal is at "
                + durable.configurations().latestIndex()
                + ", that of the log at "
                + log.configurations().latestIndex());
  }

  void check() {
    termIsMonotonicAndVoteIsGivenOnce();
    leaderIsAppendOnly();
    commitIsMonotonic();
    positionsAreOrdered();
    nothingIsAheadOfMemory();
    configurationsChangeOneByOne();
    previousHardState = state.hardState();
    previousCommitIndex = state.commitIndex();
    previousLastIndex = state.log.lastIndex();
    previouslyLeader = state.isLeader();
    previousConfigurationIndex = state.log.configurations().latestIndex();
  }

  @SuppressWarnings("ReferenceEquality")
  private void termIsMonotonicAndVoteIsGivenOnce() {
    HardState before = previousHardState;
    HardState after = state.hardState();
    if (before == after) {
      return;
    }
    boolean legal =
        after.term() > before.term()
            || (after.term() == before.term()
                && (before.votedFor() == null || before.votedFor().equals(after.votedFor())));
    Invariant.check(legal, () -> "hard state went from " + before + " to " + after);
  }

  private void leaderIsAppendOnly() {
    boolean stillLeader =
        previouslyLeader && state.isLeader() && previousHardState.term() == state.term();
    if (stillLeader && state.log.lastIndex() < previousLastIndex) {
      throw new InvariantViolation(
          "leader cut its log from " + previousLastIndex + " to " + state.log.lastIndex());
    }
    if (state.isLeader() && !state.self.equals(state.hardState().votedFor())) {
      throw new InvariantViolation("leads term " + state.term() + " without its own vote");
    }
  }

  private void commitIsMonotonic() {
    if (state.commitIndex() < previousCommitIndex) {
      throw new InvariantViolation(
          "commit index went from " + previousCommitIndex + " to " + state.commitIndex());
    }
  }

  private void positionsAreOrdered() {
    long base = state.log.terms().baseIndex();
    long applied = applying.appliedIndex();
    long handed = applying.handedIndex();
    long commit = state.commitIndex();
    long last = state.log.lastIndex();
    boolean isOrdered =
        (base <= applied
                || state.machine.isStarting()
                || installation.isInstalling()
                || state.isStateMissing())
            && applied <= handed
            && handed <= Math.min(commit, state.pipeline.durableIndex())
            && commit <= last;
    if (!isOrdered) {
      throw new InvariantViolation(
          "out of order: base %s, applied %s, handed over %s, committed %s, durable %s, last %s"
              .formatted(base, applied, handed, commit, state.pipeline.durableIndex(), last));
    }
  }

  private void nothingIsAheadOfMemory() {
    long durable = state.pipeline.durableIndex();
    long started = state.pipeline.startedIndex();
    long last = state.log.lastIndex();
    if (durable > started || started > last) {
      throw new InvariantViolation(
          "durable " + durable + ", started " + started + ", last " + last);
    }
    if (state.log.firstInMemory() > Math.max(durable, state.log.terms().baseIndex()) + 1) {
      throw new InvariantViolation(
          "entries from " + (durable + 1) + " are neither durable nor in memory");
    }
    if (Math.max(state.log.last().term(), state.pipeline.durableState().term()) > state.term()) {
      throw new InvariantViolation(
          "term " + state.term() + " is behind the log " + state.log.last());
    }
  }

  /**
   * A leader appends a configuration only when the one before it and an entry of its own term are
   * committed, and tells so together with it. Otherwise two leaders could each win a majority that
   * the other one does not know (the bug of single-server changes, found in 2015).
   */
  private void configurationsChangeOneByOne() {
    Configurations configurations = state.log.configurations();
    long latest = configurations.latestIndex();
    if (latest == previousConfigurationIndex || latest == state.log.terms().baseIndex()) {
      return;
    }
    long before = configurations.inForceSince(latest - 1);
    long committed = state.commitIndex();
    Invariant.check(
        before <= committed
            && (latest <= committed || state.log.termAt(committed) == state.log.termAt(latest)),
        () ->
            "configuration at "
                + state.log.positionAt(latest)
                + " follows the one at "
                + before
                + ", but committed is "
                + state.log.positionAt(committed));
    Invariant.check(
        configurations.latest().mayFollow(configurations.at(latest - 1)),
        () -> configurations.latest() + " follows " + configurations.at(latest - 1));
  }
}

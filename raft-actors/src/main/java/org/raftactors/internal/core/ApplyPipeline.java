package org.raftactors.internal.core;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.invariant.Invariant;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.step.StepBound;

/**
 * Hands committed entries to the state machine: level-triggered, in index order, each once (rule
 * 9), never beyond what is committed and durable here, and no more at a time than the backlog
 * allows. Answers those whose proposals cannot be answered by applying them, and releases reads
 * once all that they must see was handed over.
 */
final class ApplyPipeline {

  /**
   * Batches that are read back at once: around each reading, some of the journal is read in vain.
   */
  private static final StepBound BATCHES_PER_FETCH = new StepBound("batches in a fetch", 8, 1);

  private record Handed(long lastIndex, long bytes) {}

  private record ReadyRead(Object waiter, long readIndex) {}

  private final ReplicaState state;
  private final PendingProposals pending = new PendingProposals();
  private final ArrayDeque<Handed> handed = new ArrayDeque<>();
  private final ArrayDeque<ReadyRead> reads = new ArrayDeque<>();
  private long handedIndex;
  private long handedBytes;
  private long appliedIndex;
  private boolean fetching;
  private int fetchingBytes;
  private boolean installing;

  /** When a read-back that failed is tried again: also if nothing else ever happens (rule 9). */
  private long retryAt = ReplicaState.NEVER;

  /** When this replica was last known to have applied all that its leader had committed. */
  private long freshAt = -1;

  /** A commit index that was heard and is not applied yet: its position, and when that was. */
  private LogPosition heardCommit = LogPosition.ZERO;

  /** The highest commit index that a leader has told, and its term. */
  private LogPosition highestHeard = LogPosition.ZERO;

  private long highestRound;

  private long heardAt = -1;

  /** At a leader: when a majority last followed it. */
  private long followedAt = -1;

  /** One such moment, and a commit index that was not below the one of then, nor is applied yet. */
  private long confirmedAt = -1;

  private long confirmedCommit;

  ApplyPipeline(ReplicaState state) {
    this.state = state;
  }

  /** The state machine is there, and has applied everything up to an index. */
  void begin(long index) {
    installing = state.isStateMissing();
    handedIndex = index;
    appliedIndex = index;
    state.replay.begins(index, state.now());
    noteFreshness();
    advance();
  }

  long appliedIndex() {
    return appliedIndex;
  }

  /**
   * Returns whether this replica can apply all of its log without help. A change of the fence that
   * is not applied may be an absorption, whose keys are in no entry.
   */
  boolean hasState() {
    return !state.isStateless()
        && state.generationAt(appliedIndex) == state.configuration().fence().generation();
  }

  long handedIndex() {
    return handedIndex;
  }

  /** Includes what is being read back, since many replicas may begin to read at once. */
  long handedBytes() {
    return handedBytes + (fetching ? fetchingBytes : 0);
  }

  int waitingReads() {
    return reads.size();
  }

  /** Returns whether it has once, since its start, had all that its leader had committed. */
  boolean isCaughtUp() {
    return freshAt >= 0;
  }

  /** Committed bytes in memory that the state machine has not applied. */
  long backlogBytes() {
    return state.log.bytesBetween(appliedIndex, state.commitIndex());
  }

  void await(LogEntry entry, Object waiter) {
    pending.add(entry.index(), entry.term(), waiter);
  }

  /** An entry was appended for which nobody waits. */
  void awaitNobody(LogEntry entry) {
    pending.skip(entry.index(), entry.term());
  }

  /**
   * Leadership is lost: what is committed will be applied and answered here all the same, nobody
   * here can promise anything about the rest.
   */
  void leadershipLost() {
    abandonProposals(state.commitIndex(), Uncertainty.LEADERSHIP_LOST);
  }

  /** The replica stops: nobody here will learn what becomes of the entries. */
  void abandonProposals() {
    abandonProposals(0, Uncertainty.STOPPED);
  }

  private void abandonProposals(long above, Uncertainty uncertainty) {
    for (Object waiter : pending.clearAbove(above)) {
      state.effect(new Effect.ProposalUnknown(waiter, uncertainty));
    }
  }

  /**
   * A snapshot takes the place of entries that were not handed over: who waits for them, from an
   * earlier leadership, will not see what came out of them. They are committed, so they are in it.
   */
  void installationBegins() {
    installing = true;
    abandonProposals(handedIndex, Uncertainty.APPLIED_BY_SNAPSHOT);
    refuseReads();
  }

  /**
   * The state machine applies no more than it has: the others do, for those who proposed it, and
   * what came out of it nobody here will know.
   */
  void machineBlocked() {
    abandonProposals(Math.max(handedIndex, state.commitIndex()), Uncertainty.LEADERSHIP_LOST);
    abandonProposals(appliedIndex, Uncertainty.APPLIED_BY_SNAPSHOT);
    handed.clear();
    state.machine.finished(state.now(), false);
    handedBytes = 0;
    handedIndex = appliedIndex;
    refuseReads();
  }

  /** Nobody knows when the state machine will be as far: others can answer now. */
  private void refuseReads() {
    for (Object waiter : clearReadsAbove(-1)) {
      state.effect(new Effect.RejectRead(waiter, state.refusalWithoutMachine(), state.leader()));
    }
  }

  /** The state machine, which had applied all that it was handed, holds a snapshot now. */
  void installed(long index) {
    Invariant.check(
        installing && handed.isEmpty() && index > handedIndex,
        () -> "snapshot " + index + " installed over " + appliedIndex + " of " + handedIndex);
    installing = false;
    retryAt = ReplicaState.NEVER;
    handedIndex = index;
    appliedIndex = index;
    noteFreshness();
    advance();
  }

  void serveWhenApplied(Object waiter, long readIndex) {
    add(new ReadyRead(waiter, readIndex));
    if (state.canServe()) {
      releaseReads();
    } else {
      refuseReads();
    }
  }

  /** Keeps the order of the indexes, though a leader's answers may overtake each other. */
  private void add(ReadyRead read) {
    if (reads.isEmpty() || reads.getLast().readIndex() <= read.readIndex()) {
      reads.addLast(read);
      return;
    }
    ArrayDeque<ReadyRead> later = new ArrayDeque<>();
    while (!reads.isEmpty() && reads.getLast().readIndex() > read.readIndex()) {
      later.addFirst(reads.removeLast());
    }
    reads.addLast(read);
    reads.addAll(later);
  }

  /** Takes out the reads that were confirmed, but wait for more than what is up to an index. */
  List<Object> clearReadsAbove(long index) {
    List<Object> cleared = new ArrayList<>();
    for (Iterator<ReadyRead> each = reads.iterator(); each.hasNext(); ) {
      ReadyRead read = each.next();
      if (read.readIndex() > index) {
        cleared.add(read.waiter());
        each.remove();
      }
    }
    return cleared;
  }

  /**
   * Hands over what can be: call whenever the commit index, the durable index or the applied index
   * moved.
   */
  void advance() {
    long limit = Math.min(state.commitIndex(), state.pipeline.durableIndex());
    state.caution.holds(limit);
    while (handedIndex < limit
        && !fetching
        && !installing
        && !state.machine.isStarting()
        && !state.machine.isBlocked()
        && retryAt == ReplicaState.NEVER
        && handedBytes < state.maxApplyBacklogBytes()) {
      long from = handedIndex + 1;
      if (from < state.log.firstInMemory()) {
        long to = Math.min(limit, state.log.firstInMemory() - 1);
        fetching = true;
        fetchingBytes = fetchBytes();
        state.effect(new Effect.Fetch(null, from, to, fetchingBytes));
      } else {
        hand(state.log.slice(from, limit, state.settings.maxApplyBatchBytes()));
      }
    }
    releaseReads();
  }

  /** As much as the backlog has room for, within bounds; nothing is handed over meanwhile. */
  private int fetchBytes() {
    long batch = state.settings.maxApplyBatchBytes();
    long room = state.maxApplyBacklogBytes() - handedBytes;
    long wanted = Math.max(batch, Math.min(BATCHES_PER_FETCH.get() * batch, room));
    return (int) Math.min(wanted, Integer.MAX_VALUE);
  }

  void fetched(List<LogEntry> entries) {
    fetching = false;
    if (state.machine.isBlocked()) {
      return; // it would drop them, and they would count as handed over
    }
    if (!entries.isEmpty() && entries.get(0).index() == handedIndex + 1) {
      handInBatches(entries);
      advance();
    } else {
      retryAt = state.now() + state.settings.heartbeatInterval();
    }
  }

  /** When {@link #retry} is due. */
  long nextDeadline() {
    return retryAt;
  }

  /** Tries a read-back again that failed. */
  void retry() {
    if (retryAt <= state.now()) {
      retryAt = ReplicaState.NEVER;
      advance();
    }
  }

  private void handInBatches(List<LogEntry> entries) {
    long most = state.settings.maxApplyBatchBytes();
    int from = 0;
    long bytes = 0;
    for (int i = 0; i < entries.size(); i++) {
      long size = entries.get(i).sizeBytes();
      if (i > from && bytes + size > most) {
        hand(entries.subList(from, i));
        from = i;
        bytes = 0;
      }
      bytes += size;
    }
    hand(entries.subList(from, entries.size()));
  }

  private void hand(List<LogEntry> entries) {
    long bytes = 0;
    for (int i = 0; i < entries.size(); i++) {
      bytes += entries.get(i).sizeBytes();
    }
    List<Object> superseded = new ArrayList<>(0);
    @Nullable Object[] waiters = pending.take(entries, superseded);
    for (Object waiter : superseded) {
      state.effect(new Effect.ProposalUnknown(waiter, Uncertainty.SUPERSEDED));
    }
    ApplyBatch batch = new ApplyBatch(entries, waiters, bytes);
    handedIndex = batch.lastIndex();
    handedBytes += bytes;
    handed.add(new Handed(handedIndex, bytes));
    state.machine.given(state.now());
    state.effect(new Effect.Apply(batch));
  }

  void applied(long index) {
    Invariant.check(
        index > appliedIndex && index <= handedIndex,
        () -> "applied " + index + " after " + appliedIndex + ", handed over up to " + handedIndex);
    appliedIndex = index;
    state.replay.applied(index);
    while (!handed.isEmpty() && handed.getFirst().lastIndex() <= index) {
      handedBytes -= handed.removeFirst().bytes();
    }
    state.machine.finished(state.now(), !handed.isEmpty());
    noteFreshness();
    advance();
  }

  /**
   * A leader was heard and told how far it has committed. Messages overtake each other, since they
   * have several ways: only what cannot be older than what was heard before makes anything fresh.
   *
   * @param leaderCommit commit index of the leader
   * @param round of its heartbeat; 0 for an append, which has none
   */
  void leaderCommitHeard(long leaderCommit, long round) {
    if (highestHeard.term() != state.term()) {
      highestRound = 0;
    } else if (leaderCommit < highestHeard.index()
        || (leaderCommit == highestHeard.index() && round <= highestRound)) {
      return;
    }
    highestRound = Math.max(highestRound, round);
    highestHeard = new LogPosition(leaderCommit, state.term());
    if (heardAt < 0 || appliedIndex >= leaderCommit) {
      heardCommit = new LogPosition(leaderCommit, state.term());
      heardAt = state.now();
      noteFreshness();
    }
  }

  /**
   * At a leader: a majority knew no other one. Whatever was committed by then lies within the
   * present commit index, and the state is that fresh once that is applied.
   *
   * @param time when it was
   */
  void majorityFollowedAt(long time) {
    followedAt = time;
    noteOwnFreshness();
  }

  private void noteOwnFreshness() {
    if (confirmedAt >= 0 && appliedIndex >= confirmedCommit) {
      freshAsOf(confirmedAt);
      confirmedAt = -1;
    }
    if (appliedIndex >= state.commitIndex()) {
      freshAsOf(followedAt);
    } else if (confirmedAt < 0 && followedAt > freshAt) {
      confirmedAt = followedAt;
      confirmedCommit = state.commitIndex();
    }
  }

  /**
   * A leader that has not committed an entry of its own term does not know what is committed
   * (thesis 6.4): only a commit index that lies in the term of the leader who names it counts.
   */
  private void noteFreshness() {
    if (heardAt >= 0 && appliedIndex >= heardCommit.index()) {
      if (state.log.contains(heardCommit)) {
        freshAsOf(heardAt);
      }
      heardAt = -1;
    }
    noteOwnFreshness();
  }

  /** Notes that all that was committed before the given time is applied here. */
  private void freshAsOf(long time) {
    freshAt = Math.max(freshAt, time);
    if (isCaughtUp()) {
      state.replay.ends();
    }
  }

  long stalenessNanos() {
    return freshAt < 0 ? Long.MAX_VALUE : state.now() - freshAt;
  }

  private void releaseReads() {
    while (!reads.isEmpty() && reads.getFirst().readIndex() <= handedIndex) {
      ReadyRead read = reads.removeFirst();
      state.effect(new Effect.ServeRead(read.waiter(), read.readIndex()));
    }
  }
}

package org.raftactors.core;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.log.LogEntry;
import org.raftactors.core.log.LogPosition;
import org.raftactors.core.log.SnapshotBase;
import org.raftactors.core.log.TermRanges;
import org.raftactors.core.membership.Configuration;
import org.raftactors.core.membership.Fence;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.core.replication.Progress;
import org.raftactors.core.sleep.Asleep;
import org.raftactors.core.write.HardState;

/**
 * Questions about a core. They change nothing but its reading of the clock. On the core's thread
 * only; what they tell is what is in memory, durable or not.
 */
@InternalApi
public abstract class CoreQueries {

  final ReplicaState state;
  final Replica replica;
  boolean stopped;

  CoreQueries(ReplicaState state, RandomGenerator random) {
    this.state = state;
    this.replica = new Replica(state, random);
  }

  /** {@return role in the current term} */
  public Role role() {
    return state.role();
  }

  /** {@return term and vote, as in memory} */
  public HardState hardState() {
    return state.hardState();
  }

  /** {@return the leader of the term as far as known} */
  public @Nullable ReplicaId leader() {
    return state.leader();
  }

  /**
   * True if commands would be refused if they were proposed now: those need not be looked at.
   *
   * @param length of the next one
   * @param ahead number of commands that are about to be proposed before it
   * @param bytesAhead bytes of these commands together
   * @param now monotonic nanoseconds
   * @return true also if it is too large
   */
  public boolean refuses(int length, int ahead, long bytesAhead, long now) {
    state.beginStep(now);
    long sizeAhead = bytesAhead + (long) ahead * LogEntry.OVERHEAD_BYTES;
    return replica.proposals.refuses(length, ahead, sizeAhead, replica.transfers.isActive());
  }

  /** {@return the members as of the commit index: what is not committed may be undone} */
  public Configuration members() {
    return state.log.configurations().at(state.commitIndex());
  }

  /** Returns the configuration in force at an index that is not below the base of the log. */
  public Configuration configurationAt(long index) {
    return state.log.configurations().at(index);
  }

  /**
   * Looks a fence up.
   *
   * @param index any; one below the base counts as the base
   * @return the fence in force there
   */
  public Fence fenceAt(long index) {
    return state.log.configurations().at(Math.max(index, terms().baseIndex())).fence();
  }

  /** {@return the fence that proposals are held against, committed or not} */
  public Fence latestFence() {
    return state.configuration().fence();
  }

  /** {@return the index at which the log ends once all that was taken is appended} */
  public long lastProposedIndex() {
    return state.log.lastIndex() + replica.proposals.gatheredCount();
  }

  /**
   * Reads the time of the log, at a leader.
   *
   * @param now monotonic nanoseconds
   * @return milliseconds; no entry that is proposed from now on gets an earlier time
   */
  public long logTimeMillis(long now) {
    state.beginStep(now);
    return state.nextTimestamp();
  }

  /** {@return the highest index known to be committed} */
  public long commitIndex() {
    return state.commitIndex();
  }

  /** {@return the highest index that the state machine has applied} */
  public long appliedIndex() {
    return replica.applying.appliedIndex();
  }

  /** {@return the highest index that is durable here and still in the log} */
  public long durableIndex() {
    return state.pipeline.durableIndex();
  }

  /**
   * The progress of a follower, as its leader knows it.
   *
   * @param follower another member
   * @return the highest index known to be durable there and equal to this log; 0 if none is, -1 if
   *     this replica does not lead or does not know the other
   */
  public long matchIndex(ReplicaId follower) {
    Progress progress = replica.progressOf(follower);
    return progress == null ? -1 : progress.matchIndex();
  }

  /**
   * Bytes in flight from a leader to a follower.
   *
   * @param follower another member
   * @return bytes, 0 if this replica does not lead or does not know the other
   */
  public long inflightBytes(ReplicaId follower) {
    Progress progress = replica.progressOf(follower);
    return progress == null ? 0 : progress.inflightBytes();
  }

  /**
   * Returns whether the state machine can answer clients.
   *
   * @param now monotonic nanoseconds
   * @return its condition
   */
  public MachineCondition machineCondition(long now) {
    state.beginStep(now);
    return state.machine.condition(state.now());
  }

  /** {@return status of this moment} */
  public CoreStatus status() {
    Replication leading = replica.replication();
    return new CoreStatus(
        state.role(),
        state.hardState(),
        state.leader(),
        state.isPublished(),
        state.commitIndex(),
        replica.applying.appliedIndex(),
        state.pipeline.durableIndex(),
        state.log.last(),
        state.log.base().position(),
        replica.compaction.newestIndex(),
        replica.applying.appliedIndex() < state.log.terms().baseIndex(),
        state.log.configurations().at(state.commitIndex()),
        state.log.configurations().inForceSince(state.commitIndex()),
        replica.applying.isCaughtUp(),
        leading == null ? List.of() : leading.describe(),
        asleep() != null);
  }

  /** {@return queues and waiting times, as of the last step} */
  public Vitals vitals() {
    Replication leading = replica.replication();
    return new Vitals(
        state.machine.condition(state.now()),
        state.electionTimeout(),
        state.leader() != null && replica.sleep.excuses(state.leader()) ? 0 : state.leaderSilence(),
        state.pipeline.writeAge(state.now()),
        state.caution.lasts(),
        replica.elections.grants(),
        Optional.ofNullable(replica.transfers.target()),
        replica.proposals.gatheredCount(),
        replica.proposals.uncommittedBytes(),
        replica.proposals.commitWait(),
        replica.applying.backlogBytes(),
        replica.reads.size(),
        leading == null ? Map.of() : leading.silences(replica.sleep::excuses),
        Optional.of(state.configuration())
            .filter(
                members -> !members.equals(state.log.configurations().at(state.commitIndex()))));
  }

  /**
   * For stale reads.
   *
   * @param now monotonic nanoseconds
   * @return nanoseconds since the applied state was last known to be the leader's; {@link
   *     Long#MAX_VALUE} if it never was
   */
  public long stalenessNanos(long now) {
    state.beginStep(now);
    replica.refreshOwnFreshness();
    return replica.applying.stalenessNanos();
  }

  /**
   * The distance between the clocks of the members, for monitoring.
   *
   * @return null if this replica does not lead
   */
  public @Nullable ClockReport clocks() {
    return state.isLeader() ? state.clock.report(state.configuration(), state.now()) : null;
  }

  /**
   * Returns whether an entry with this index and term is in this log and committed: then it is the
   * same on every replica, for ever.
   *
   * @param position of the entry
   * @return false also of what a snapshot has replaced
   */
  public boolean isCommitted(LogPosition position) {
    return position.index() <= state.commitIndex() && state.log.contains(position);
  }

  /** {@return position and configuration that the log stands on, as in memory} */
  public SnapshotBase base() {
    return state.log.base();
  }

  /** {@return the term of each index, from the base to the end of the log} */
  public TermRanges terms() {
    return state.log.terms();
  }

  /**
   * Entries from memory.
   *
   * @param from index of the first, which is in the log
   * @param to the highest index that is wanted
   * @param maxBytes limit of their size, unless the first one is larger
   * @return contiguous entries; none if the first is only in the journal
   */
  public List<LogEntry> entriesInMemory(long from, long to, long maxBytes) {
    return from < state.log.firstInMemory() ? List.of() : state.log.slice(from, to, maxBytes);
  }

  /**
   * Tells what a linearizable read must see, if this replica leads and holds a lease. Both clocks
   * must have been read after the read arrived; a pause after that does no harm.
   *
   * @param now monotonic nanoseconds
   * @param wallClockMillis reveals a suspension that the monotonic clock has missed
   * @return the last committed entry, for {@link RaftCore#read(Object, LogPosition, long)}; null
   *     without a lease
   */
  public @Nullable LogPosition leasedCommit(long now, long wallClockMillis) {
    state.beginStep(now);
    Replication leading = replica.replication();
    boolean holds = leading != null && leading.lease.holds(wallClockMillis);
    return holds && asleep() == null ? state.log.positionAt(state.commitIndex()) : null;
  }

  /** {@return nanoseconds after which a proposal that was refused as overloaded may find room} */
  public long retryAfter() {
    return replica.proposals.retryAfter();
  }

  /** {@return the number of reads that wait for a confirmation or for entries to be applied} */
  public int pendingReads() {
    return replica.reads.size();
  }

  /** {@return true if proposals were admitted that are not in the log yet} */
  public boolean hasGathered() {
    return replica.proposals.hasGathered();
  }

  /** {@return true if something gathered that {@link RaftCore#drained} would send on its way} */
  public boolean wantsDrain() {
    boolean wantsBatch =
        state.isLeader() && replica.proposals.mayFormEarly() && !replica.sleep.holdsProposals();
    return !stopped && (wantsBatch || replica.reads.wantsDrain(replica.isOwnTermCommitted()));
  }

  /** {@return true if {@link RaftCore#nextWrite} would return a write} */
  public boolean wantsWrite() {
    boolean wantsBatch = replica.proposals.mayForm() && !replica.sleep.holdsProposals();
    return !stopped
        && !state.pipeline.isWriting()
        && (wantsBatch || state.pipeline.hasWork(state.hardState(), state.log));
  }

  /**
   * When {@link RaftCore#tick} is due at the latest.
   *
   * @return monotonic nanoseconds, {@link Long#MAX_VALUE} for never
   */
  public long nextDeadline() {
    if (stopped) {
      return ReplicaState.NEVER;
    }
    long deadline = state.isLeader() ? replica.heartbeats.dueAt() : state.electionDeadline();
    if (asleep() != null) {
      deadline = ReplicaState.NEVER;
    }
    deadline = Math.min(deadline, replica.transfers.nextDeadline());
    deadline = Math.min(deadline, replica.reads.nextDeadline());
    deadline = Math.min(deadline, replica.applying.nextDeadline());
    if (state.pipeline.isWriting()) {
      long started = state.pipeline.writeStartedAt();
      deadline = Math.min(deadline, started + state.settings.writeStallTimeout());
    }
    return deadline;
  }

  /** {@return the conditions of its sleep, null while it is awake} */
  public @Nullable Asleep asleep() {
    return replica.sleep.asleep();
  }

  /**
   * Tells whether the applied state may only look stale, since an idle leader says little or
   * nothing.
   *
   * @param now monotonic nanoseconds
   * @return true if the leader should be asked before a reader is refused
   */
  public boolean isStaleFromRest(long now) {
    return replica.sleep.explains(stalenessNanos(now));
  }
}

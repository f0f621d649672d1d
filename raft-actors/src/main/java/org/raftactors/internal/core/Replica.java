package org.raftactors.internal.core;

import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.Role;
import org.raftactors.TransferOutcome;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.invariant.Invariant;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.message.AppendAccepted;
import org.raftactors.internal.core.message.AppendRejected;
import org.raftactors.internal.core.message.AppendRequest;
import org.raftactors.internal.core.message.Heartbeat;
import org.raftactors.internal.core.message.HeartbeatAck;
import org.raftactors.internal.core.message.PreVoteRequest;
import org.raftactors.internal.core.message.PreVoteResponse;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.ReadIndexRequest;
import org.raftactors.internal.core.message.ReadIndexResponse;
import org.raftactors.internal.core.message.SnapshotRequest;
import org.raftactors.internal.core.message.TimeoutNow;
import org.raftactors.internal.core.message.VoteRequest;
import org.raftactors.internal.core.message.VoteResponse;
import org.raftactors.internal.core.replication.Progress;
import org.raftactors.internal.core.sleep.WakeCause;

/**
 * The parts of a replica put together: which of them a message, a tick or a completion goes to, and
 * what happens to all of them when the role changes.
 */
final class Replica {

  final ReplicaState state;
  final ApplyPipeline applying;
  final Proposals proposals;
  final Reads reads;
  final LeadershipTransfer transfers;
  final SnapshotInstall installation;
  final LogCompaction compaction;
  final Elections elections;
  final HeartbeatTimer heartbeats;
  final Sleep sleep;
  final LeaderProbe probe;

  private final Followership followership;

  /** Of the current leadership, null while not leading. */
  private @Nullable Replication replication;

  private final Standstill standstill;
  private final Reconfiguration reconfiguration;

  private long noOpIndex;

  Replica(ReplicaState state, RandomGenerator random) {
    this.state = state;
    this.applying = new ApplyPipeline(state);
    this.proposals = new Proposals(state, applying);
    this.reads = new Reads(state, applying, random.nextLong(1L << 62));
    this.transfers = new LeadershipTransfer(state);
    this.installation = new SnapshotInstall(state, applying);
    this.compaction = new LogCompaction(state, applying, installation);
    this.followership = new Followership(state, applying);
    this.standstill = new Standstill(state);
    this.reconfiguration = new Reconfiguration(state, proposals, applying);
    this.elections = new Elections(state, this::becomeLeader);
    this.heartbeats = new HeartbeatTimer(state);
    this.sleep = new Sleep(this, state);
    this.probe = new LeaderProbe(this, state);
  }

  @Nullable Replication replication() {
    return replication;
  }

  void dispatch(ReplicaId from, RaftMessage message) {
    if (message.term() > ReplicaState.HIGHEST_TERM || from.equals(state.self)) {
      return;
    }
    if (state.emptyStart.takes(from, message)) {
      return;
    }
    if (message instanceof PreVoteRequest request) {
      if (elections.onPreVoteRequest(from, request)) {
        probe.grantedPreVote(from);
      }
      return;
    }
    if (message instanceof PreVoteResponse response && response.granted()) {
      elections.onPreVoteGranted(from, response);
      return;
    }
    if (message instanceof VoteRequest request && elections.ignores(from, request)) {
      return;
    }
    if (message.term() > state.term()) {
      state.enterTerm(message.term(), null);
      becomeFollower(null);
    }
    boolean isFromLeader = message instanceof AppendRequest || message instanceof Heartbeat;
    if (isFromLeader
        && message.term() == state.term()
        && state.caution.isMiscountedIn(state.term())) {
      state.enterTerm(state.term() + 1, null);
      becomeFollower(null);
    }
    if (message.term() < state.term()) {
      answerStale(from, message);
    } else if (isFromLeader) {
      fromLeader(from, message);
    } else {
      dispatchOfThisTerm(from, message);
    }
  }

  private void dispatchOfThisTerm(ReplicaId from, RaftMessage message) {
    if (message instanceof VoteRequest request) {
      elections.onVoteRequest(from, request);
    } else if (message instanceof VoteResponse response) {
      state.clock.heard(from, response.clockMillis(), null, state.now());
      elections.onVoteResponse(from, response);
      if (replication != null && !response.granted()) {
        transfers.declined(from, replication, !proposals.hasGathered());
      }
    } else if (message instanceof TimeoutNow word) {
      if (state.log.lastIndex() <= word.lastIndex()) {
        onTimeoutNow(from);
      }
    } else if (message instanceof ReadIndexRequest request) {
      reads.onRequest(from, request, replication, isOwnTermCommitted());
    } else if (message instanceof ReadIndexResponse response) {
      probe.onResponse(response);
      followership.onReadIndex(response.readIndex());
      reads.onResponse(response);
    } else if (isForLeader(message)) {
      if (replication != null) {
        fromFollower(from, message, replication);
      }
    } else if (!(message instanceof PreVoteResponse)) { // a refused one only brings its term
      throw new IllegalArgumentException("no handler for " + message.getClass().getName());
    }
  }

  private static boolean isForLeader(RaftMessage message) {
    return message instanceof AppendAccepted
        || message instanceof AppendRejected
        || message instanceof HeartbeatAck
        || message instanceof SnapshotRequest;
  }

  /**
   * Tells a sender of an older term the current one, so that it catches up or steps down (scenario
   * 19).
   */
  private void answerStale(ReplicaId from, RaftMessage message) {
    if (message instanceof AppendRequest append) {
      state.outbox.sendAfterTerm(
          from,
          new AppendRejected(
              state.term(),
              append.previous().index(),
              state.log.positionAt(state.commitIndex()),
              state.log.lastIndex()));
    } else if (message instanceof Heartbeat) {
      // The sender may lead the present term too: this must not confirm a round of that leadership.
      state.outbox.sendAfterTerm(from, new HeartbeatAck(state.term(), HeartbeatAck.NO_ROUND));
    } else if (message instanceof VoteRequest) {
      state.outbox.sendAfterTerm(from, new VoteResponse(state.term(), false));
    } else if (message instanceof ReadIndexRequest request) {
      state.outbox.sendAfterTerm(from, new ReadIndexResponse(state.term(), request.readId(), -1));
    }
  }

  private void fromLeader(ReplicaId from, RaftMessage message) {
    Invariant.check(
        !state.isLeader(),
        () -> "two leaders in term " + state.term() + ": " + from + " and " + state.self);
    if (!from.equals(state.leader())) {
      becomeFollower(from);
    }
    state.leaderContact();
    if (message instanceof AppendRequest append) {
      followership.onAppend(from, append);
    } else {
      installation.askFor(from);
      followership.onHeartbeat(from, (Heartbeat) message);
    }
    evict();
  }

  private void fromFollower(ReplicaId from, RaftMessage message, Replication leading) {
    boolean committed = false;
    if (message instanceof AppendAccepted accepted) {
      leading.onAccepted(from, accepted);
      committed = commitWhatAMajorityHas(leading);
    } else if (message instanceof AppendRejected rejected) {
      leading.onRejected(from, rejected);
    } else if (message instanceof HeartbeatAck ack) {
      state.clock.heard(from, ack.clockMillis(), ack.clockLeapt(), state.now());
      leading.onHeartbeatAck(from, ack.round(), ack.stateless());
      leading.lease.acknowledged(from, ack);
      reconfiguration.heard(from, leading);
      reads.confirm(leading);
      refreshOwnFreshness();
    } else if (message instanceof SnapshotRequest request) {
      leading.onSnapshotRequested(from, request.atLeastIndex());
    }
    if (committed || from.equals(transfers.target())) {
      transfers.progress(leading, !proposals.hasGathered());
    }
  }

  /** Declines if this replica could not serve, as a refused vote: leaders of old ignore that. */
  private void onTimeoutNow(ReplicaId from) {
    if (state.role() != Role.FOLLOWER || !from.equals(state.leader())) {
      return;
    }
    if (state.mayCampaign() && state.isReadyToLead() && state.canServe()) {
      reads.abandonUnconfirmed(Refusal.NOT_LEADER);
      elections.campaign(true);
    } else {
      state.outbox.sendAfterTerm(from, new VoteResponse(state.term(), false));
    }
  }

  private void becomeFollower(@Nullable ReplicaId leader) {
    boolean ledBefore = replication != null;
    boolean leaderChanged = !Objects.equals(leader, state.leader());
    if (state.role() != Role.FOLLOWER) {
      state.drawElectionTimeout();
    }
    state.become(Role.FOLLOWER, leader, leader != null);
    if (ledBefore) {
      replication = null;
      proposals.abandon(Refusal.NOT_LEADER);
      applying.leadershipLost();
      transfers.finish(TransferOutcome.DONE);
    }
    if (ledBefore || leaderChanged) {
      reads.abandonUnconfirmed(Refusal.NOT_LEADER);
    }
  }

  /**
   * Also reads that were confirmed before this replica led wait for what nobody brings any more.
   */
  private void stepDown(CoreObserver.Resignation reason) {
    state.observer().resigned(reason);
    becomeFollower(null);
    reads.abandonUnreachable(Refusal.NOT_LEADER);
  }

  private void becomeLeader() {
    state.become(Role.LEADER, state.self, false);
    Replication leading = new Replication(state, compaction);
    replication = leading;
    restartLeaderClocks();
    noOpIndex = proposals.appendNoOp().index();
    leading.sendAppends();
  }

  void restartLeaderClocks() {
    standstill.begin();
    heartbeats.start(state.settings.heartbeatInterval());
  }

  void drained(long wallClockMillis, boolean writeStarts) {
    state.clock.read(state.now(), wallClockMillis);
    drain(writeStarts ? proposals.mayForm() : proposals.mayFormEarly());
  }

  private void drain(boolean formBatch) {
    if (replication == null) {
      if (reads.wantsDrain(false)) {
        reads.forward();
      }
      return;
    }
    if (formBatch && !sleep.holdsProposals() && proposals.formBatch()) {
      replication.sendAppends();
    }
    if (reads.wantsDrain(isOwnTermCommitted())) {
      reads.openRound(replication);
    }
    transfers.progress(replication, !proposals.hasGathered());
  }

  void evaluated(Round round, List<Payload> records) {
    if (replication != null && proposals.evaluated(round, records)) {
      replication.sendAppends();
    }
  }

  void interpose(Payload hosted) {
    Replication leading = Objects.requireNonNull(replication);
    proposals.appendExactlyOnceEntry(hosted);
    leading.sendAppends();
  }

  private boolean commitWhatAMajorityHas(Replication leading) {
    long index = leading.committable();
    if (index <= state.commitIndex()) {
      return false;
    }
    boolean passesFence = state.generationAt(index) != state.generationAt(state.commitIndex());
    state.commitTo(index);
    proposals.committed(index);
    applying.advance();
    if (passesFence) {
      leading.heartbeat(); // keys wait for the followers, and no append may follow for a while
    }
    reconfiguration.committed(leading, isOwnTermCommitted());
    return true;
  }

  MembersAnswer changeMembers(long expectedIndex, Configuration wanted) {
    sleep.wake(WakeCause.REQUEST);
    Replication leading = replication;
    if (leading == null) {
      return new MembersAnswer.NotLeader();
    }
    boolean mayAppend = isOwnTermCommitted() && !transfers.isActive();
    return reconfiguration.change(expectedIndex, wanted, leading, mayAppend);
  }

  private void publishIfApplied() {
    if (replication != null && !state.isPublished() && applying.appliedIndex() >= noOpIndex) {
      state.become(Role.LEADER, state.self, true);
      refreshOwnFreshness();
    }
  }

  void refreshOwnFreshness() {
    if (replication != null && state.isPublished()) {
      applying.majorityFollowedAt(replication.ledAt());
    }
  }

  boolean isOwnTermCommitted() {
    return replication != null && state.commitIndex() >= noOpIndex;
  }

  void startTransfer(
      @Nullable Object waiter, @Nullable ReplicaId target, boolean insists, long patienceNanos) {
    if (replication != null) {
      sleep.wake(WakeCause.CHECK);
    }
    transfers.start(waiter, target, insists, patienceNanos, replication);
    if (proposals.evaluates() && transfers.isActive()) {
      // The hand-over would wait for one commit for each round, or for a command that hangs.
      proposals.refuseGathered(Refusal.TRANSFERRING);
    }
    if (replication != null) {
      transfers.progress(replication, !proposals.hasGathered());
    }
  }

  void onTick() {
    state.emptyStart.onTick();
    probe.onTick();
    reads.onTick(replication);
    applying.retry();
    if (replication != null) {
      leaderTick(replication);
    } else if (state.now() >= state.electionDeadline()) {
      reads.abandonUnreachable(Refusal.NOT_LEADER);
      elections.onTimeout();
    }
  }

  void written(long number) {
    state.pipeline.completed(number);
    state.outbox.durable(state.term());
    elections.onDurable();
    installation.onDurable();
    if (replication != null && commitWhatAMajorityHas(replication)) {
      transfers.progress(replication, !proposals.hasGathered());
    }
    applying.advance();
    evict();
  }

  void applied(long index) {
    applying.applied(index);
    proposals.applied(index);
    publishIfApplied();
    evict();
  }

  /**
   * The state machine is there. What it has applied was committed, and so is in the log of today,
   * whatever that has been through meanwhile. One that a snapshot is to replace applies nothing.
   */
  void machineStarted(LogPosition position, long timestampMillis) {
    long index = position.index();
    boolean withoutState = index < state.log.terms().baseIndex();
    Invariant.check(
        state.machine.isStarting() && index >= 0 && (withoutState || state.log.contains(position)),
        () ->
            "a state machine at "
                + position
                + " does not fit a log that ends at "
                + state.log.last());
    state.machine.started(withoutState && !installation.isInstalling());
    state.appliedBefore(timestampMillis);
    if (!installation.isInstalling()) {
      state.commitTo(index);
      applying.begin(index);
    }
  }

  /** The log goes on without the machine; who waits for what it would have applied is told. */
  void machineBlocked() {
    state.machine.blocked();
    proposals.refuseGathered(state.refusalWithoutMachine());
    applying.machineBlocked();
  }

  void machineLacks(long index) {
    state.machine.lacks(index);
    machineBlocked();
  }

  void machineResumes() {
    state.machine.resume();
    applying.advance();
  }

  void snapshotSaved(SavedSnapshot snapshot) {
    compaction.saved(snapshot, replication);
  }

  void snapshotSent(ReplicaId to, long term, long index, boolean delivered) {
    if (replication != null && term == state.term()) {
      replication.snapshotSent(to, index, delivered);
    }
  }

  void fetched(Effect.Fetch fetch, List<LogEntry> entries) {
    List<LogEntry> valid = validPrefix(fetch, entries);
    ReplicaId receiver = fetch.receiver();
    if (receiver == null) {
      applying.fetched(valid);
    } else if (replication != null) {
      replication.fetched(receiver, valid);
    }
  }

  private void leaderTick(Replication leading) {
    long silence = state.now() - Math.max(leading.majorityContact(), sleep.wokeAt());
    if (silence >= state.settings.electionTimeoutMin()) {
      transfers.finish(TransferOutcome.TIMED_OUT); // nobody took over
      // Check-quorum (thesis 6.2): a minority refuses instead of waiting.
      stepDown(CoreObserver.Resignation.NO_MAJORITY);
      return;
    }
    if (standstill.lasts(leading)) {
      transfers.finish(TransferOutcome.TIMED_OUT);
      state.stepAside();
      stepDown(CoreObserver.Resignation.NO_PROGRESS);
      return;
    }
    transfers.passOverLateFavorite(leading, !proposals.hasGathered());
    boolean leaving = reconfiguration.isLeaving(isOwnTermCommitted());
    boolean handingOver = transfers.isActive();
    transfers.onTick();
    if (leaving && handingOver && !transfers.isActive()) {
      stepDown(CoreObserver.Resignation.NO_VOTER);
      return;
    }
    if ((leaving || state.isStorageSlow() || !state.canServe()) && !transfers.isActive()) {
      startTransfer(null, null, false, 0);
    }
    evict();
    if (state.now() >= heartbeats.dueAt()) {
      state.observer().heartbeatDue(state.now() - heartbeats.dueAt());
      heartbeats.start(sleep.beat(leading));
      state.nextTimestamp(); // the time goes on without entries, too
    }
  }

  /**
   * Read-back entries count only as far as they are the ones that the log has at their indexes, and
   * as they fit: an append that is too large would never arrive.
   */
  private List<LogEntry> validPrefix(Effect.Fetch fetch, List<LogEntry> entries) {
    long index = fetch.firstIndex();
    int valid = 0;
    long bytes = 0;
    while (valid < entries.size()) {
      LogEntry entry = entries.get(valid);
      bytes += entry.sizeBytes();
      boolean fits = valid == 0 || bytes <= fetch.maxBytes();
      if (!fits || entry.index() != index || !state.log.contains(entry.position())) {
        break;
      }
      valid++;
      index++;
    }
    return entries.subList(0, valid);
  }

  /** Drops from memory what has no room there and can be read back. */
  void evict() {
    long tail = state.tailBytes();
    // Hardly anyone asks for entries that all have, and those that stay for a second are copied by
    // each collection of the heap. A follower sends nothing: should it lead, it reads back.
    long everyoneHas = replication == null ? Long.MAX_VALUE : replication.everyoneHas();
    state.log.evict(Math.min(applying.appliedIndex(), everyoneHas), state.spareBytes());
    state.log.evict(applying.appliedIndex(), tail);
    // Uncommitted entries have their own bound. If they took this one's room, the backlog that
    // refuses proposals would not see what they pushed out.
    long uncommitted = state.log.bytesBetween(state.commitIndex(), state.log.lastIndex());
    // Many state machines may be starting at once: what they will apply is read back.
    // A leader keeps what it has admitted, since only entries in memory make it refuse proposals.
    long most =
        state.isLeader() ? state.settings.maxApplyBacklogBytes() : state.maxApplyBacklogBytes();
    long backlog = state.machine.isStarting() ? 0 : most;
    state.log.evict(state.pipeline.durableIndex(), tail + backlog + uncommitted);
  }

  /** The leader's view of a follower; null if this replica does not lead or know it. */
  @Nullable Progress progressOf(ReplicaId follower) {
    return replication == null ? null : replication.follower(follower);
  }
}

package org.raftactors.internal.core;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.Role;
import org.raftactors.TransferOutcome;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.log.TermRanges;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.replication.Progress;
import org.raftactors.internal.core.reshape.FenceChange;
import org.raftactors.internal.core.sleep.Asleep;
import org.raftactors.internal.core.sleep.SleepWatch;
import org.raftactors.internal.core.sleep.WakeCause;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.HardState;
import org.raftactors.internal.core.write.PendingWrite;

/**
 * One replica's protocol. Inputs are messages, proposals, reads, "this write is durable", "applied
 * up to here", and the current time; outputs are effects and writes. The same inputs give the same
 * outputs. One thread at a time; each input is a step, after which the invariants are checked: a
 * violated one is thrown as {@link org.raftactors.internal.core.invariant.InvariantViolation}
 * before anything of the step has left.
 *
 * <p>Durable when: term, vote and entries with the write that contains them; nothing that promises
 * them leaves before. A crash at any point leaves what the completed writes add up to.
 */
public final class RaftCore {

  final ReplicaState state;
  final Replica replica;
  private final RaftStateChecker checker;
  private boolean stopped;

  /**
   * A replica whose log has just recovered, and whose state machine is not there yet: it votes and
   * acknowledges, and applies nothing before {@link #machineStarted}. It begins as a follower, and
   * leads only if nobody else can.
   *
   * <p>One that joins a partition has an empty log that stands on the first configuration of that,
   * in which it is not: it wants to lead nothing before a leader has sent it the log.
   *
   * @param settings the numbers
   * @param self this replica
   * @param durable state of the log in the journal
   * @param log the same log, with a tail in memory; owned by the core from now on
   * @param random draws election timeouts
   * @param now monotonic nanoseconds, at least 0
   */
  public RaftCore(
      CoreSettings settings,
      ReplicaId self,
      DurableState durable,
      RaftLog log,
      RandomGenerator random,
      long now) {
    this.state = new ReplicaState(settings, self, durable, log, random, now);
    this.replica = new Replica(state, random);
    RaftStateChecker.checkStart(durable, log);
    this.checker = new RaftStateChecker(state, replica.applying, replica.installation);
  }

  /**
   * A message from another replica.
   *
   * @param from its sender
   * @param message the message, already checked to be well-formed and meant for this replica
   * @param now monotonic nanoseconds
   */
  public void receive(ReplicaId from, RaftMessage message, long now) {
    step(now, () -> replica.sleep.receive(from, message));
  }

  /**
   * A command to replicate. Its waiter is handed back exactly once: with an {@link Effect.Apply},
   * an {@link Effect.RejectProposal} or an {@link Effect.ProposalUnknown}.
   *
   * @param proposal the command and its waiter
   * @param now monotonic nanoseconds
   */
  public void propose(Proposal proposal, long now) {
    if (stopped) {
      state.effect(new Effect.RejectProposal(proposal.waiter(), Refusal.STOPPED, null));
      return;
    }
    request(now, () -> replica.proposals.propose(proposal, replica.transfers.isActive()));
  }

  /**
   * Commands to replicate in this order, which came together. Each waiter is handed back as that of
   * {@link #propose}. A command that is too large is refused alone. After any other refusal, the
   * command may be proposed again: so all behind it are refused, too, and none overtakes it.
   *
   * @param proposals the commands and their waiters
   * @param now monotonic nanoseconds
   */
  public void proposeAll(List<Proposal> proposals, long now) {
    if (stopped) {
      for (Proposal proposal : proposals) {
        state.effect(new Effect.RejectProposal(proposal.waiter(), Refusal.STOPPED, null));
      }
      return;
    }
    request(now, () -> replica.proposals.proposeAll(proposals, replica.transfers.isActive()));
  }

  /**
   * A message from another key is about to be proposed. Its entry gets no earlier time than that of
   * its sending, unless that is more than two seconds beyond the clocks of a majority.
   *
   * @param sentAtMillis the sender's log time
   */
  public void followMessage(long sentAtMillis) {
    if (state.isLeader()) {
      state.clock.received(sentAtMillis);
    }
  }

  /**
   * The disk has no room for commands. Refuses the proposals that are not in the log yet.
   *
   * @param now monotonic nanoseconds
   */
  public void refuseGatheredForSpace(long now) {
    step(now, () -> replica.proposals.refuseGathered(Refusal.NO_SPACE));
  }

  /** Says whether proposals go through a {@link Round}. Refuses those that have gathered. */
  public void evaluateProposals(boolean evaluates, long now) {
    step(now, () -> replica.proposals.evaluate(evaluates));
  }

  /** Lets the log time follow the wall clock alone, which a test moves for all replicas. */
  public void followClockOfTest() {
    state.clock.isOfTest = true;
  }

  /** Says whether proposals are taken even while the log time may be about to leap. */
  public void machineIsTimeless(boolean isTimeless) {
    replica.proposals.isTimeless = isTimeless;
  }

  public boolean evaluatesProposals() {
    return replica.proposals.evaluates();
  }

  /**
   * Takes the answer to {@link Effect.Evaluate}, unless the round has become void.
   *
   * @param records the exactly-once payloads of the first entries; empty if the state machine
   *     cannot serve
   */
  public void evaluated(Round round, List<Payload> records, long now) {
    step(now, () -> replica.evaluated(round, records));
  }

  /** Tells whether this replica leads, and neither hands over nor is sealed. */
  public boolean canInterpose() {
    return state.isLeader() && !replica.transfers.isActive() && !latestFence().sealed();
  }

  /**
   * Appends an exactly-once entry that needs no evaluation ahead of all gathered proposals, and
   * voids the open round. Only while {@link #canInterpose} holds.
   */
  public void interpose(Payload hosted, long now) {
    step(now, () -> replica.interpose(hosted));
  }

  /** Lets the present call of the state machine last until a time before it counts as stalled. */
  public void excuseMachine(long until) {
    state.machine.excuse(until);
  }

  /** Tells whether the state machine has stalled, and another voter should therefore lead. */
  public boolean givesWayForStall(long now) {
    return machineCondition(now) == MachineCondition.STALLED && !state.canServe();
  }

  /**
   * A linearizable read. Its waiter is handed back exactly once: with an {@link Effect.ServeRead}
   * or an {@link Effect.RejectRead}.
   *
   * @param waiter the reader
   * @param now monotonic nanoseconds
   */
  public void read(Object waiter, long now) {
    read(waiter, null, now);
  }

  /**
   * A read that sees an entry. It needs no message if that is known here to be committed, and is
   * linearizable otherwise. An entry that proves not to be committed is {@link Refusal#TOO_LARGE}.
   *
   * @param waiter the reader, handed back as that of a linearizable read
   * @param atLeast the entry; null for whatever is committed anywhere
   * @param now monotonic nanoseconds
   */
  public void read(Object waiter, @Nullable LogPosition atLeast, long now) {
    if (stopped) {
      state.effect(new Effect.RejectRead(waiter, Refusal.STOPPED, null));
      return;
    }
    request(now, () -> replica.reads.read(waiter, atLeast));
  }

  /**
   * A request to hand leadership over. Its waiter is handed back exactly once, with an {@link
   * Effect.TransferEnded}.
   *
   * @param waiter object that stands for the request
   * @param target the voter that shall lead, null for the one that is furthest
   * @param now monotonic nanoseconds
   */
  public void transferLeadership(Object waiter, @Nullable ReplicaId target, long now) {
    transferLeadership(waiter, target, true, 0, now);
  }

  /**
   * Starts a transfer that gets further election timeouts until the patience has run out. Unless it
   * insists on its target, another voter takes over if the target lags or declines.
   */
  public void transferLeadership(
      Object waiter, @Nullable ReplicaId target, boolean insists, long patienceNanos, long now) {
    if (stopped) {
      state.effect(new Effect.TransferEnded(waiter, TransferOutcome.NOT_LEADER));
      return;
    }
    step(now, () -> replica.startTransfer(waiter, target, insists, patienceNanos));
  }

  /**
   * Brings the members closer to the wanted ones. To be repeated until that is done: nothing is
   * remembered but what is in the log.
   *
   * @param expectedIndex index of the latest configuration that the request knows of
   * @param wanted voters and learners, not joint
   * @param now monotonic nanoseconds
   * @return progress, or the reason why there is none
   */
  public MembersAnswer changeMembers(long expectedIndex, Configuration wanted, long now) {
    MembersAnswer[] answer = {new MembersAnswer.NotLeader()};
    step(now, () -> answer[0] = replica.changeMembers(expectedIndex, wanted));
    return answer[0];
  }

  /**
   * Splits, seals, absorbs, or gives that up. To be repeated until it is decided.
   *
   * @param change the generation that it expects, and what follows
   * @param now monotonic nanoseconds
   * @return progress, or the reason why there is none
   */
  public ReshapeAnswer reshape(FenceChange change, long now) {
    ReshapeAnswer[] answer = {new ReshapeAnswer.NotLeader()};
    step(now, () -> answer[0] = Reshaping.change(replica, change));
    return answer[0];
  }

  /**
   * Time has passed. Calling it early or late is harmless.
   *
   * @param now monotonic nanoseconds
   * @param wallClockMillis for the time of the log, which the clocks of a majority agree on
   */
  public void tick(long now, long wallClockMillis) {
    state.clock.read(now, wallClockMillis);
    tick(now);
  }

  /**
   * Time has passed, and the wall clock is not at hand.
   *
   * @param now monotonic nanoseconds
   */
  public void tick(long now) {
    step(
        now,
        () -> {
          long age = state.pipeline.writeAge(state.now());
          if (age >= state.settings.writeStallTimeout()) {
            state.effect(Effect.FailStop.ofHangingJournal(age));
            stop(state.now());
          } else {
            replica.sleep.onTick();
          }
        });
  }

  /**
   * All messages that had arrived were handled: what gathered may leave as one batch.
   *
   * @param now monotonic nanoseconds
   * @param wallClockMillis for the timestamps of entries
   */
  public void drained(long now, long wallClockMillis) {
    step(now, () -> replica.drained(wallClockMillis, false));
  }

  /**
   * Starts the next write, if none is in flight and there is something to write: everything that
   * gathered, as one event.
   *
   * @param now monotonic nanoseconds
   * @param wallClockMillis for the timestamps of entries
   * @return the write, or null
   */
  public @Nullable PendingWrite nextWrite(long now, long wallClockMillis) {
    if (stopped || state.pipeline.isWriting()) {
      return null;
    }
    step(now, () -> replica.drained(wallClockMillis, true));
    return state.pipeline.start(
        state.hardState(),
        state.log,
        state.commitIndex(),
        state.settings.maxWriteBytes(),
        state.now());
  }

  /**
   * A write is durable.
   *
   * @param number the number of the write in flight
   * @param now monotonic nanoseconds
   */
  public void written(long number, long now) {
    step(now, () -> replica.written(number));
  }

  /**
   * The state machine is there, once after a start without one. If a snapshot of another replica is
   * being installed by then, it takes that over before anything is applied.
   *
   * @param position up to where it has applied already; below the base if the state there is lost:
   *     then this replica leads only if nobody else can, and asks the leader for a snapshot
   * @param timestampMillis new entries are not stamped with an earlier time: that of the last entry
   *     that it has applied, or of a later one; 0 if no such time is known
   * @param now monotonic nanoseconds
   */
  public void machineStarted(LogPosition position, long timestampMillis, long now) {
    step(now, () -> replica.machineStarted(position, timestampMillis));
  }

  /**
   * The state machine has applied entries and their waiters were answered.
   *
   * @param index the last of them
   * @param now monotonic nanoseconds
   */
  public void applied(long index, long now) {
    step(now, () -> replica.applied(index));
  }

  /**
   * Entries that an {@link Effect.Fetch} asked for.
   *
   * @param fetch the effect that asked for them
   * @param entries contiguous from its first index, perhaps fewer than asked for; empty after a
   *     failure
   * @param now monotonic nanoseconds
   */
  public void fetched(Effect.Fetch fetch, List<LogEntry> entries, long now) {
    step(now, () -> replica.fetched(fetch, entries));
  }

  /**
   * A snapshot of the state machine was saved durably: what it makes superfluous leaves the log.
   * Also called with the newest one at the start and after an installation, since what a crash cut
   * short is done then.
   *
   * @param snapshot the snapshot and what may go, all of it applied here
   * @param now monotonic nanoseconds
   */
  public void snapshotSaved(SavedSnapshot snapshot, long now) {
    step(now, () -> replica.snapshotSaved(snapshot));
  }

  /**
   * Ends what an {@link Effect.SendSnapshot} asked for.
   *
   * @param to the follower
   * @param term of the effect
   * @param index last index in the snapshot, 0 if there was none
   * @param delivered true if the follower has said that it has all of it, durably
   * @param now monotonic nanoseconds
   */
  public void snapshotSent(ReplicaId to, long term, long index, boolean delivered, long now) {
    step(now, () -> replica.snapshotSent(to, term, index, delivered));
  }

  /**
   * A snapshot of another replica of this partition is durable here, complete and verified. It is
   * installed if it holds more than this log has; otherwise nothing happens.
   *
   * @param term of the {@link Effect.SendSnapshot} that sent it
   * @param base position and configuration of the snapshot
   * @param timestampMillis of the entry there: entries that follow are never earlier
   * @param now monotonic nanoseconds
   */
  public void snapshotReceived(long term, SnapshotBase base, long timestampMillis, long now) {
    wake(WakeCause.CHECK, now);
    step(now, () -> replica.installation.received(term, base, timestampMillis));
  }

  /**
   * The state machine was replaced as {@link Effect.InstallSnapshot} asked for.
   *
   * @param index last index in the snapshot
   * @param now monotonic nanoseconds
   */
  public void snapshotInstalled(long index, long now) {
    step(now, () -> replica.installation.installed(index));
  }

  /**
   * The state machine met a committed entry that this version of the application cannot apply. It
   * has applied all before that, which {@link #applied} was told, and is given nothing more. The
   * replica votes and acknowledges as before, and leads only if nobody else can. What lifts it is a
   * restart with another version, or a snapshot that includes the entry.
   *
   * @param now monotonic nanoseconds
   */
  public void machineBlocked(long now) {
    step(now, replica::machineBlocked);
  }

  /**
   * The state machine cannot apply an absorption, since the state of the source is not here. It is
   * blocked as by {@link #machineBlocked}, and the leader is asked for a snapshot that includes the
   * entry.
   *
   * @param index of that entry
   * @param now monotonic nanoseconds
   */
  public void machineLacks(long index, long now) {
    step(now, () -> replica.machineLacks(index));
  }

  /**
   * The state that was lacking has come: entries are handed over again from the absorption on.
   * Nothing happens if a snapshot is being installed by now.
   *
   * @param now monotonic nanoseconds
   */
  public void machineResumes(long now) {
    step(now, replica::machineResumes);
  }

  /**
   * The state machine has returned from a call, perhaps in the middle of a batch, or begun one that
   * is for no entry. A long batch is no stall.
   *
   * @param inOtherCall true if it answers a query now, or makes a view
   * @param now monotonic nanoseconds
   */
  public void machineMoved(boolean inOtherCall, long now) {
    state.beginStep(now);
    state.machine.moved(state.now(), inOtherCall);
  }

  /**
   * The replica stops: hands back every waiter that the core still holds. Nothing but that comes
   * out any more.
   *
   * @param now monotonic nanoseconds
   */
  public void stop(long now) {
    if (stopped) {
      return;
    }
    state.beginStep(now);
    stopped = true;
    replica.proposals.abandon(Refusal.STOPPED);
    replica.applying.abandonProposals();
    replica.reads.abandonAll(Refusal.STOPPED);
    replica.transfers.finish(TransferOutcome.TIMED_OUT);
  }

  /**
   * Wakes this replica, in any state. Proposals, reads and changes of members do so by themselves.
   *
   * @param cause decides when it campaigns, and when it may sleep again
   * @param now monotonic nanoseconds
   */
  public void wake(WakeCause cause, long now) {
    step(now, () -> replica.sleep.wake(cause));
  }

  /**
   * Makes a follower that is awake probe its leader, and campaign early if the leader stays silent.
   *
   * @param succession the order in which the voters campaign, which is the same at all of them
   * @param roundTrip nanoseconds that the network takes to the leader and back
   * @param now monotonic nanoseconds
   */
  public void suspectLeader(Comparator<ReplicaId> succession, long roundTrip, long now) {
    step(now, () -> replica.probe.begin(succession, roundTrip));
  }

  /**
   * Takes out what the steps so far want done. Everything that it promises is durable.
   *
   * @param executor gets the effects in order; if it fails with one, those behind that come out the
   *     next time
   */
  public void takeEffects(Consumer<Effect> executor) {
    state.takeEffects(executor);
  }

  // Options that the owner sets. None of them is a step, and none is durable.

  /** The journal may lack its last event. To be called before any input, see {@link Caution}. */
  public void distrustEnd() {
    state.caution.begin();
  }

  /**
   * The journal is empty, and may be a lost one. To be called before any input, see {@link
   * EmptyStart}.
   *
   * @param random tells the answers to this start from those to earlier starts
   */
  public void distrustEmptyJournal(RandomGenerator random) {
    state.emptyStart.begin(random.nextLong(1L << 61, 1L << 62));
  }

  /** Makes the next write due, even if its event only says again what is durable. */
  public void writeAgain() {
    state.pipeline.writeAgain();
  }

  /**
   * Sets the observer.
   *
   * @param observer hears of the steps from now on
   */
  public void observe(CoreObserver observer) {
    state.observe(observer);
  }

  /**
   * Limits what the tail of the log takes in memory from now on, as many replicas share a process.
   * The excess leaves at once: a replica that waits for its state machine may write nothing.
   *
   * @param bytes counts if it is less than the settings allow
   */
  public void limitTail(long bytes) {
    if (state.limitTail(bytes)) {
      replica.evict();
    }
  }

  /**
   * Lowers the bounds for uncommitted and for unapplied entries, as many replicas share a process.
   *
   * @param bytes at least 1; counts if it is less than the settings allow
   */
  public void limitBacklog(long bytes) {
    state.limitBacklog(bytes);
  }

  /** {@return the memory of proposals and unapplied entries, apart from a follower's tail} */
  public long backlogBytes() {
    long waiting = state.log.bytesBetween(replica.applying.handedIndex(), state.commitIndex());
    return replica.proposals.uncommittedBytes()
        + replica.applying.handedBytes()
        + Math.max(0, state.isLeader() ? waiting : waiting - state.tailBytes());
  }

  /** {@return the size of the entries that the log has in memory} */
  public long bytesInMemory() {
    return state.log.bytesInMemory();
  }

  /**
   * Keeps the last applied entries in memory, however small the tail is.
   *
   * @param expected true while streams or other readers follow the log
   */
  public void expectReaders(boolean expected) {
    state.expectReaders(expected);
  }

  /**
   * Lets other voters campaign first. This replica still leads if none of them can.
   *
   * @param avoid false to end that
   */
  public void avoidLeading(boolean avoid) {
    state.avoidLeading(avoid);
  }

  /**
   * Lets a state machine that has started still count as starting. It applies entries, but answers
   * no client.
   *
   * @param withhold false to end that
   * @param briefly true if it will probably serve as soon as the partition has a leader. The
   *     replica then campaigns as usual
   */
  public void withholdMachine(boolean withhold, boolean briefly) {
    state.machine.withhold(withhold, briefly);
  }

  /**
   * Lets this replica sleep. The caller tells the watch each change of {@link #asleep}.
   *
   * @param watch the node that wakes it
   */
  public void allowSleep(SleepWatch watch) {
    replica.sleep.allow(watch);
  }

  // Queries. They change nothing but the reading of the clock, and they report what is in memory,
  // whether it is durable or not.

  /** {@return true from an empty start until this replica may vote} */
  public boolean mayHaveForgotten() {
    return state.emptyStart.lasts();
  }

  /** {@return the voters whose answers an empty start still lacks} */
  public List<ReplicaId> unheardVoters() {
    return state.emptyStart.unheard();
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

  /** Tells a leader whether the log time may be about to leap. */
  public boolean timeMayLeap(long now) {
    var unused = logTimeMillis(now);
    return state.clock.mayLeap(state.configuration(), now);
  }

  /**
   * Tells the wall clock with and without a leap that has not lasted yet. A machine can be
   * suspended at any moment, so this precedes each input.
   */
  public void readClocks(long now, long steadyMillis, long wallClockMillis) {
    state.clock.read(now, steadyMillis);
    state.clock.leavesOut(wallClockMillis - steadyMillis, now);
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
        state.machine.callAge(state.now()),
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
   * @return the last committed entry, for {@link #read(Object, LogPosition, long)}; null without a
   *     lease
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

  /** {@return true if something gathered that {@link #drained} would send on its way} */
  public boolean wantsDrain() {
    boolean wantsBatch =
        state.isLeader() && replica.proposals.mayFormEarly() && !replica.sleep.holdsProposals();
    return !stopped && (wantsBatch || replica.reads.wantsDrain(replica.isOwnTermCommitted()));
  }

  /** {@return true if {@link #nextWrite} would return a write} */
  public boolean wantsWrite() {
    boolean wantsBatch = replica.proposals.mayForm() && !replica.sleep.holdsProposals();
    return !stopped
        && !state.pipeline.isWriting()
        && (wantsBatch || state.pipeline.hasWork(state.hardState(), state.log));
  }

  /**
   * When {@link #tick} is due at the latest.
   *
   * @return monotonic nanoseconds, {@link Long#MAX_VALUE} for never
   */
  public long nextDeadline() {
    if (stopped) {
      return ReplicaState.NEVER;
    }
    long deadline = state.isLeader() ? replica.heartbeats.dueAt() : state.electionDeadline();
    deadline = Math.min(deadline, state.emptyStart.askAt);
    if (asleep() != null) {
      deadline = ReplicaState.NEVER;
    }
    deadline = Math.min(deadline, replica.transfers.nextDeadline());
    deadline = Math.min(deadline, replica.reads.nextDeadline());
    deadline = Math.min(deadline, replica.applying.nextDeadline());
    deadline = Math.min(deadline, replica.probe.nextDeadline());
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

  private void request(long now, Runnable body) {
    state.beginStep(now);
    replica.sleep.wake(WakeCause.REQUEST);
    step(now, body);
  }

  private void step(long now, Runnable body) {
    if (stopped) {
      return;
    }
    state.beginStep(now);
    body.run();
    replica.sleep.stepEnded();
    checker.check();
    Replication replication = replica.replication();
    if (replication != null) {
      replication.checkInvariants();
    }
  }
}

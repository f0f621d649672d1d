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
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.message.RaftMessage;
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
 * <p>This class has the path of a write, leadership and members. Each other subject has a class of
 * its own, such as {@link CoreReads}. These objects are made once, and belong to the same thread.
 *
 * <p>Durable when: term, vote and entries with the write that contains them; nothing that promises
 * them leaves before. A crash at any point leaves what the completed writes add up to.
 */
public final class RaftCore {

  final ReplicaState state;
  final Replica replica;
  private final CoreSteps steps;
  private final CoreProposals proposals;
  private final CoreReads reads;
  private final CoreMachine machine;
  private final CoreSnapshots snapshots;
  private final CoreLog log;
  private final CoreClock clock;
  private final CoreMemory memory;
  private final CoreDoubts doubts;

  /**
   * A replica whose log has just recovered, and whose state machine is not there yet: it votes and
   * acknowledges, and applies nothing before {@link CoreMachine#started}. It begins as a follower,
   * and leads only if nobody else can.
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
    this.steps = new CoreSteps(state, replica);
    this.proposals = new CoreProposals(state, replica, steps);
    this.reads = new CoreReads(state, replica, steps);
    this.machine = new CoreMachine(state, replica, steps);
    this.snapshots = new CoreSnapshots(replica, steps);
    this.log = new CoreLog(state, replica, steps);
    this.clock = new CoreClock(state);
    this.memory = new CoreMemory(state, replica);
    this.doubts = new CoreDoubts(state);
  }

  /** {@return the room for proposals, and their evaluation} */
  public CoreProposals proposals() {
    return proposals;
  }

  /** {@return the reads} */
  public CoreReads reads() {
    return reads;
  }

  /** {@return the inputs and queries about the state machine} */
  public CoreMachine machine() {
    return machine;
  }

  /** {@return the inputs about snapshots} */
  public CoreSnapshots snapshots() {
    return snapshots;
  }

  /** {@return the log as it is in memory} */
  public CoreLog log() {
    return log;
  }

  /** {@return the log time} */
  public CoreClock clock() {
    return clock;
  }

  /** {@return the memory of entries, and its limits} */
  public CoreMemory memory() {
    return memory;
  }

  /** {@return the doubts about the journal at a start} */
  public CoreDoubts doubts() {
    return doubts;
  }

  /**
   * A message from another replica.
   *
   * @param from its sender
   * @param message the message, already checked to be well-formed and meant for this replica
   * @param now monotonic nanoseconds
   */
  public void receive(ReplicaId from, RaftMessage message, long now) {
    steps.run(now, () -> replica.sleep.receive(from, message));
  }

  /**
   * A command to replicate. Its waiter is handed back exactly once: with an {@link Effect.Apply},
   * an {@link Effect.RejectProposal} or an {@link Effect.ProposalUnknown}.
   *
   * @param proposal the command and its waiter
   * @param now monotonic nanoseconds
   */
  public void propose(Proposal proposal, long now) {
    if (steps.isStopped()) {
      state.effect(new Effect.RejectProposal(proposal.waiter(), Refusal.STOPPED, null));
      return;
    }
    steps.request(now, () -> replica.proposals.propose(proposal, replica.transfers.isActive()));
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
    if (steps.isStopped()) {
      for (Proposal proposal : proposals) {
        state.effect(new Effect.RejectProposal(proposal.waiter(), Refusal.STOPPED, null));
      }
      return;
    }
    steps.request(now, () -> replica.proposals.proposeAll(proposals, replica.transfers.isActive()));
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
    if (steps.isStopped()) {
      state.effect(new Effect.TransferEnded(waiter, TransferOutcome.NOT_LEADER));
      return;
    }
    steps.run(now, () -> replica.startTransfer(waiter, target, insists, patienceNanos));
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
    steps.run(now, () -> answer[0] = replica.changeMembers(expectedIndex, wanted));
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
    steps.run(now, () -> answer[0] = Reshaping.change(replica, change));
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
    steps.run(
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
    steps.run(now, () -> replica.drained(wallClockMillis, false));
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
    if (steps.isStopped() || state.pipeline.isWriting()) {
      return null;
    }
    steps.run(now, () -> replica.drained(wallClockMillis, true));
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
    steps.run(now, () -> replica.written(number));
  }

  /**
   * The replica stops: hands back every waiter that the core still holds. Nothing but that comes
   * out any more.
   *
   * @param now monotonic nanoseconds
   */
  public void stop(long now) {
    if (steps.isStopped()) {
      return;
    }
    state.beginStep(now);
    steps.stop();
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
    steps.run(now, () -> replica.sleep.wake(cause));
  }

  /**
   * Makes a follower that is awake probe its leader, and campaign early if the leader stays silent.
   *
   * @param succession the order in which the voters campaign, which is the same at all of them
   * @param roundTrip nanoseconds that the network takes to the leader and back
   * @param now monotonic nanoseconds
   */
  public void suspectLeader(Comparator<ReplicaId> succession, long roundTrip, long now) {
    steps.run(now, () -> replica.probe.begin(succession, roundTrip));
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
   * Lets other voters campaign first. This replica still leads if none of them can.
   *
   * @param avoid false to end that
   */
  public void avoidLeading(boolean avoid) {
    state.avoidLeading(avoid);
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

  /** {@return the members as of the commit index: what is not committed may be undone} */
  public Configuration members() {
    return state.log.configurations().at(state.commitIndex());
  }

  /** {@return the highest index known to be committed} */
  public long commitIndex() {
    return state.commitIndex();
  }

  /** {@return the highest index that the state machine has applied} */
  public long appliedIndex() {
    return replica.applying.appliedIndex();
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
        Optional.ofNullable(replica.transfers.target()),
        replica.proposals.gatheredCount(),
        replica.proposals.uncommittedBytes(),
        replica.proposals.commitWait(),
        replica.reads.size(),
        leading == null ? Map.of() : leading.silences(replica.sleep::excuses),
        Optional.of(state.configuration())
            .filter(
                members -> !members.equals(state.log.configurations().at(state.commitIndex()))));
  }

  /** {@return true if something gathered that {@link #drained} would send on its way} */
  public boolean wantsDrain() {
    boolean wantsBatch =
        state.isLeader() && replica.proposals.mayFormEarly() && !replica.sleep.holdsProposals();
    return !steps.isStopped()
        && (wantsBatch || replica.reads.wantsDrain(replica.isOwnTermCommitted()));
  }

  /** {@return true if {@link #nextWrite} would return a write} */
  public boolean wantsWrite() {
    boolean wantsBatch = replica.proposals.mayForm() && !replica.sleep.holdsProposals();
    return !steps.isStopped()
        && !state.pipeline.isWriting()
        && (wantsBatch || state.pipeline.hasWork(state.hardState(), state.log));
  }

  /**
   * When {@link #tick} is due at the latest.
   *
   * @return monotonic nanoseconds, {@link Long#MAX_VALUE} for never
   */
  public long nextDeadline() {
    if (steps.isStopped()) {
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
}

package org.raftactors.core;

import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.log.LogEntry;
import org.raftactors.core.log.LogPosition;
import org.raftactors.core.log.RaftLog;
import org.raftactors.core.log.SnapshotBase;
import org.raftactors.core.membership.Configuration;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.core.message.RaftMessage;
import org.raftactors.core.reshape.FenceChange;
import org.raftactors.core.sleep.WakeCause;
import org.raftactors.core.write.DurableState;
import org.raftactors.core.write.PendingWrite;

/**
 * One replica's protocol. Inputs are messages, proposals, reads, "this write is durable", "applied
 * up to here", and the current time; outputs are effects and writes. The same inputs give the same
 * outputs. One thread at a time; each input is a step, after which the invariants are checked: a
 * violated one is thrown as {@link org.raftactors.core.invariant.InvariantViolation} before
 * anything of the step has left.
 *
 * <p>Durable when: term, vote and entries with the write that contains them; nothing that promises
 * them leaves before. A crash at any point leaves what the completed writes add up to.
 */
@InternalApi
public final class RaftCore extends CoreOptions {

  private final RaftStateChecker checker;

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
    super(new ReplicaState(settings, self, durable, log, random, now), random);
    RaftStateChecker.checkStart(durable, log);
    this.checker = new RaftStateChecker(state, replica.applying, replica.installation);
  }

  /**
   * A replica that has just recovered, with its state machine; it begins as a follower.
   *
   * @param settings the numbers
   * @param self this replica
   * @param durable state of the log in the journal, with a time that is not before that of the
   *     state machine
   * @param log the same log, with a tail in memory; owned by the core from now on
   * @param stateMachineIndex up to where the state machine has applied already; below the base
   *     index if the state there is lost: then this replica does not lead, and asks the leader for
   *     a snapshot
   * @param random draws election timeouts
   * @param now monotonic nanoseconds, at least 0
   */
  public RaftCore(
      CoreSettings settings,
      ReplicaId self,
      DurableState durable,
      RaftLog log,
      long stateMachineIndex,
      RandomGenerator random,
      long now) {
    this(settings, self, durable, log, random, now);
    RaftStateChecker.checkStart(log, stateMachineIndex);
    boolean hasState = stateMachineIndex >= log.terms().baseIndex();
    replica.machineStarted(
        hasState ? log.positionAt(stateMachineIndex) : new LogPosition(stateMachineIndex, 0), 0);
    if (hasState) {
      state.timeIsKnown();
    }
    checker.check();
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
   * The disk has no room for commands. Refuses the proposals that are not in the log yet.
   *
   * @param now monotonic nanoseconds
   */
  public void refuseGatheredForSpace(long now) {
    step(now, () -> replica.proposals.refuseGathered(Refusal.NO_SPACE));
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
    if (stopped) {
      state.effect(new Effect.TransferEnded(waiter, TransferOutcome.NOT_LEADER));
      return;
    }
    step(now, () -> replica.startTransfer(waiter, target));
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
   * Takes out what the steps so far want done. Everything that it promises is durable.
   *
   * @param executor gets the effects in order; if it fails with one, those behind that come out the
   *     next time
   */
  public void takeEffects(Consumer<Effect> executor) {
    state.takeEffects(executor);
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

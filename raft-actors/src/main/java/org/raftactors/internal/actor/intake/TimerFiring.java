package org.raftactors.internal.actor.intake;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.Role;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.answering.ExactlyOnceRequest;
import org.raftactors.internal.actor.machine.host.HostMessage;
import org.raftactors.internal.actor.machine.host.Incarnation;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.core.Proposal;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.sleep.WakeCause;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.process.TestClock;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;

/**
 * Proposes, at a leader, the entries that fire timers and scheduled commands. One round at a time:
 * wait until the first is due, ask the host for those that are, propose them as the core has room,
 * wait until they are applied. Belongs to the shell. Nothing is durable: each leader begins with
 * what it has applied, and the table lets only one entry fire a timer.
 */
final class TimerFiring {
  private static final long NEVER = Long.MAX_VALUE;
  private static final StepBound ROUND_TIMERS = new StepBound("timers in a round", 1_024, 1);
  private static final StepBound ROUND_BYTES =
      new StepBound("bytes in a round of timers", 1 << 20, 1);

  /** The time of the log may leap ahead of the monotonic one. */
  private static final long LONGEST_WAIT_MILLIS = 60_000;

  /** A due command may belong to a key that the audit will hold, and its end is no input here. */
  private static final long AUDIT_WAIT_MILLIS = 500;

  private final ActorContext<RaftPartition.Command> context;
  private final Incarnation<?, ?, ?> incarnation;
  private final RaftCore core;
  private final ProposalIntake intake;
  private final @Nullable TestClock testClock;
  private final ArrayDeque<Payload> due = new ArrayDeque<>(0);
  private Cancellable timer = Cancellable.alreadyCancelled();
  private long timerFor = NEVER;
  private boolean asking;

  /** The last proposal of the round, while it is not known to have left the core's queue. */
  private @Nullable Proposal proposed;

  /** The log has ended here when that proposal had left the queue. */
  private long proposedIndex;

  TimerFiring(
      ActorContext<RaftPartition.Command> context,
      Incarnation<?, ?, ?> incarnation,
      RaftCore core,
      ProposalIntake intake) {
    this.context = context;
    this.incarnation = incarnation;
    this.core = core;
    this.intake = intake;
    this.testClock = TestClock.of(context.getSystem());
  }

  /** Takes the next step. Called after each input, so a timer gets free room before clients do. */
  void advance(long nextDueMillis, long now) {
    if (proposed != null && !core.proposals().waits(proposed)) {
      proposed = null;
      proposedIndex = core.proposals().lastAppendedIndex();
    }
    if (nextDueMillis == NEVER || core.role() != Role.LEADER || core.log().latestFence().sealed()) {
      stop();
    } else if (!due.isEmpty()) {
      propose(now);
    } else if (nextDueMillis < timerFor
        && isRoundOver()
        && core.machine().condition(now) == MachineCondition.SERVING) {
      long logMillis = core.clock().logTimeMillis(now);
      if (nextDueMillis <= logMillis && intake.awaitsAudit(incarnation.tenancy())) {
        schedule(nextDueMillis, AUDIT_WAIT_MILLIS);
      } else if (nextDueMillis <= logMillis) {
        asking = true;
        incarnation
            .host()
            .tell(new HostMessage.FindDue(logMillis, ROUND_TIMERS.get(), ROUND_BYTES.get()));
      } else {
        wakeIfOverdue(nextDueMillis, now);
        schedule(nextDueMillis, nextDueMillis - logMillis);
      }
    }
  }

  /**
   * A sleeping leader hears no clocks, so its log misses a leap that has lasted. It looks again
   * after each wait, because the other clocks may leap later than its own.
   */
  private void wakeIfOverdue(long dueMillis, long now) {
    if (dueMillis <= incarnation.blueprint().environment().clock().steadyMillis()) {
      core.wake(WakeCause.REQUEST, now);
    }
  }

  private boolean isRoundOver() {
    return !asking && proposed == null && core.appliedIndex() >= proposedIndex;
  }

  private void schedule(long dueMillis, long waitMillis) {
    timer.cancel();
    timerFor = dueMillis;
    long longest = testClock == null ? LONGEST_WAIT_MILLIS : Integer.MAX_VALUE;
    Duration wait = Duration.ofMillis(Math.min(waitMillis, longest));
    timer = TestClock.remindInTestTime(context, wait, ShellMessage.TimerTick.INSTANCE);
  }

  /** Tells whether timers are due whose entries are not proposed yet. */
  boolean isFiring() {
    return asking || !due.isEmpty();
  }

  void ticked() {
    timer.cancel();
    timerFor = NEVER;
  }

  void found(List<ExactlyOnceEntry> timers) {
    asking = false;
    timers.forEach(fire -> due.add(Payload.of(fire.encode())));
  }

  /** A timer fires even if max-entry-bytes was lowered after it was set. */
  private boolean hasRoomFor(Payload entry, long now) {
    int maxBytes = incarnation.blueprint().settings().core().maxEntryBytes();
    return !core.proposals().refuses(Math.min(entry.length(), maxBytes), true, 0, 0, now);
  }

  private void propose(long now) {
    core.wake(WakeCause.REQUEST, now); // also without room: only a later step tries again
    if (core.clock().timeMayLeap(now)) {
      return; // The core could refuse the entries, and each refusal would begin another round.
    }
    while (!due.isEmpty() && hasRoomFor(due.getFirst(), now) && intake.admitsOwnEntry(core, now)) {
      Payload entry = due.removeFirst();
      ProposeExactlyOnce own =
          new ProposeExactlyOnce(0, List.of(entry), context.getSystem().ignoreRef());
      ExactlyOnceRequest nobody = new ExactlyOnceRequest(own, 0, null);
      // If the timer has moved to a child meanwhile, this entry has no effect.
      long generation = core.log().latestFence().generation();
      proposed = Proposal.promised(entry, nobody, generation);
      core.propose(proposed, now);
    }
  }

  /** Drops the round: there is no timer, this replica does not lead, or it must not write. */
  void stop() {
    if (timerFor != NEVER) {
      ticked();
    }
    due.clear();
    proposed = null;
    proposedIndex = 0;
  }
}

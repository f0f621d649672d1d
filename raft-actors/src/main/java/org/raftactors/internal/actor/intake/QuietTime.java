package org.raftactors.internal.actor.intake;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.Role;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.answering.ExactlyOnceRequest;
import org.raftactors.internal.commands.apply.ExactlyOnceProgress;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.core.Proposal;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.ExactlyOnceTable;
import org.raftactors.internal.core.once.Expiry;
import org.raftactors.internal.core.sleep.WakeCause;
import org.raftactors.internal.support.process.TestClock;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;

/**
 * Lets request ids, tickets and sessions expire in a partition without writes. The table's clock
 * moves only with entries, so a leader proposes an empty entry when something is due to expire.
 *
 * <p>That entry counts only time that this leader has measured on its monotonic clock. A leap of
 * the wall clock or a stop of the cluster therefore still ages the table by one step at most.
 * Belongs to the shell; nothing is durable.
 *
 * <p>While a node's budget for these records is used up, the leader may append an empty entry every
 * 10 s instead.
 */
final class QuietTime {
  private static final long NEVER = Expiry.NEVER;
  private static final long STEP_MILLIS = ExactlyOnceTable.MAX_STEP_MILLIS;

  /** Covers the time between the proposal of an entry and its timestamp. */
  private static final long MARGIN_MILLIS = 100;

  /** Time between two looks at the budget, which other partitions can fill at any moment. */
  private static final long LOOK_MILLIS = 60_000;

  private static final long LONGEST_WAIT_MILLIS = 3_600_000;

  private final ActorContext<RaftPartition.Command> context;
  private final RaftCore core;
  private final TableAdmission admission;
  private final ProposalIntake intake;
  private final @Nullable TestClock testClock;
  private Cancellable timer = Cancellable.alreadyCancelled();

  // These times are monotonic milliseconds.
  private long timerAt = NEVER;
  private long quietSince;

  /** The end of the log since {@link #quietSince}; -1 while nothing is watched. */
  private long lastIndex = -1;

  QuietTime(
      ActorContext<RaftPartition.Command> context,
      RaftCore core,
      TableAdmission admission,
      ProposalIntake intake) {
    this.context = context;
    this.core = core;
    this.admission = admission;
    this.intake = intake;
    this.testClock = TestClock.of(context.getSystem());
  }

  /** Takes the next step. Called after each input. */
  void advance(ExactlyOnceProgress table, long now) {
    boolean expires = table.usage().sessions() > 0 || !table.expiry().equals(Expiry.NONE);
    if (!expires || core.role() != Role.LEADER || core.log().latestFence().sealed()) {
      stop();
      return;
    }
    long millis = millisAt(now);
    if (core.proposals().lastProposedIndex() != lastIndex) {
      lastIndex = core.proposals().lastProposedIndex();
      quietSince = millis;
    }
    if (timerAt <= millis) {
      ticked();
    } else if (timerAt <= millis + STEP_MILLIS) {
      return; // the timer comes soon enough
    }
    long wait = quietNeeded(table.expiry(), now) - (millis - quietSince);
    if (wait <= 0) {
      propose(millis - quietSince, now);
      wait = STEP_MILLIS;
    }
    wait = Math.min(wait, table.usage().sessions() > 0 ? LOOK_MILLIS : LONGEST_WAIT_MILLIS);
    if (millis + wait + MARGIN_MILLIS < timerAt) {
      timer.cancel();
      timerAt = millis + wait;
      timer =
          TestClock.remindInTestTime(
              context, Duration.ofMillis(wait + MARGIN_MILLIS), ShellMessage.QuietTick.INSTANCE);
    }
  }

  private long millisAt(long now) {
    return TimeUnit.NANOSECONDS.toMillis(testClock == null ? now : testClock.nanos());
  }

  /**
   * Returns the length of the quiet after which an entry is due. Under a full budget, no gap may be
   * longer than a step, so that idle sessions expire, too.
   */
  private long quietNeeded(Expiry expiry, long now) {
    if (admission.isFull(now)) {
      return STEP_MILLIS;
    }
    return Math.max(STEP_MILLIS, Math.min(expiry.recordMillis(), expiry.ticketMillis()));
  }

  private void propose(long quietMillis, long now) {
    Payload entry = Payload.of(Envelope.quiet(quietMillis));
    core.wake(WakeCause.REQUEST, now);
    if (core.appliedIndex() >= lastIndex
        && core.machine().condition(now) == MachineCondition.SERVING
        && !core.proposals().refuses(entry.length(), 0, 0, now)
        && intake.admitsOwnEntry(core, now)) {
      ProposeExactlyOnce own =
          new ProposeExactlyOnce(0, List.of(entry), context.getSystem().ignoreRef());
      long generation = core.log().latestFence().generation();
      core.propose(
          new Proposal(entry, new ExactlyOnceRequest(own, 0, null), EntryKind.HOSTED, generation),
          now);
    }
  }

  void ticked() {
    timer.cancel();
    timerAt = NEVER;
  }

  void stop() {
    if (lastIndex >= 0) {
      ticked();
      lastIndex = -1;
    }
  }
}

package org.raftactors.internal.actor.divergence;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.starting.ReplayCheck;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.write.WriteMark;
import org.raftactors.internal.core.write.Written;

/**
 * Stores the {@link WriteMark} for the {@link ReplayCheck} of the next start. The mark travels in
 * the events that the replica writes anyway. Only when the writes pause does the last mark get an
 * event of its own. All replicas of a node look at the same instants, so these events share a sync.
 * A crash before that event leaves the previous mark. Belongs to one incarnation.
 *
 * <p>A replica that is known to have no majority for its writes removes its mark. No version of the
 * code could repeat these writes on all replicas, and corrected code must be able to start.
 *
 * <p>A replica without a node stores no mark. If no code repeats the earlier writes, only the
 * recovery of a cluster gets past the check, so such a replica could never start again.
 */
final class WriteMarks {

  private static final long PERIOD = Duration.ofSeconds(1).toNanos();

  /** A replay cannot take back a message that another partition has applied. */
  private static final long PERIOD_WITH_MESSAGES = Duration.ofMillis(100).toNanos();

  private final ActorContext<RaftPartition.Command> context;
  private final ReplicaBlueprint<?, ?, ?> blueprint;
  private final RaftCore core;
  private final BooleanSupplier lacksMajority;

  /** As of the last event that was begun. */
  private WriteMark stored;

  /** Null until the replay has reached the stored mark. */
  private @Nullable WriteMark applied;

  private @Nullable Cancellable timer;
  private long period = PERIOD;
  private long lastEventAt;

  WriteMarks(
      ActorContext<RaftPartition.Command> context,
      ReplicaBlueprint<?, ?, ?> blueprint,
      RaftCore core,
      WriteMark stored,
      BooleanSupplier lacksMajority) {
    this.context = context;
    this.blueprint = blueprint;
    this.core = core;
    this.stored = stored;
    this.lacksMajority = lacksMajority;
    this.lastEventAt = blueprint.environment().clock().nanos();
  }

  void applied(ShellMessage.Wrote wrote, long now) {
    long[] values = wrote.values();
    if (wrote.index() >= stored.index()) {
      applied = new WriteMark(wrote.index(), wrote.origin(), values[values.length - 1]);
    }
    if (values.length > 1) { // A state that has only been loaded causes no event.
      watch(now);
    }
  }

  /** Returns the mark that the journal lacks, or null. */
  private @Nullable WriteMark due() {
    if (applied == null || blueprint.node().id().isEmpty()) {
      return null;
    }
    WriteMark wanted = lacksMajority.getAsBoolean() ? WriteMark.NONE : applied;
    return wanted.hasDigestOf(stored) ? null : wanted;
  }

  /** Adds the mark to an event that is about to be written, if the mark has changed. */
  Written addTo(Written event, long now) {
    lastEventAt = now;
    WriteMark mark = due();
    if (mark == null) {
      return event;
    }
    stored = mark;
    return event.with(mark);
  }

  /** Sees to it that a changed mark is stored, even if no other event follows. */
  void watch(long now) {
    if (timer == null && due() != null) {
      Duration delay = Duration.ofNanos(period - Math.floorMod(now, period));
      timer = context.scheduleOnce(delay, context.getSelf(), ShellMessage.MarkIsDue.INSTANCE);
    }
  }

  void timeIsUp(long now) {
    stop();
    if (now - lastEventAt < period / 2 || !blueprint.logStore().hasRoom(context.getSystem())) {
      watch(now);
    } else if (due() != null) {
      core.writeAgain();
    }
  }

  void usesMessages(long now) {
    period = PERIOD_WITH_MESSAGES;
    if (timer != null) {
      stop();
      watch(now);
    }
  }

  void stop() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }
}

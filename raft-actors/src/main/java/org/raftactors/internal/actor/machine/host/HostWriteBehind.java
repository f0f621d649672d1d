package org.raftactors.internal.actor.machine.host;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.Cancellable;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.actor.machine.StateMachineFailure;
import org.raftactors.internal.actor.machine.answering.UnansweredRequests;
import org.raftactors.internal.actor.machine.applying.BatchBudget;
import org.raftactors.internal.actor.machine.applying.WriteBehind;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.FailureCode;

/**
 * Bounds the memory and the time for which the changes of a state machine wait. The timer also runs
 * while the replica sleeps. Belongs to the {@link StateMachineHost}; nothing is durable.
 */
final class HostWriteBehind implements WriteBehind {

  private static final Duration LONGEST_WAIT = Duration.ofSeconds(1);

  private final String label;
  private final BatchBudget.Share memory;
  private final HostTasks tasks;
  private final UnansweredRequests.Progress progress;
  private final LongSupplier nanoTime;
  private long askedAt;
  private @Nullable Runnable write;
  private @Nullable Cancellable timer;

  HostWriteBehind(
      String label,
      BatchBudget.Share memory,
      HostTasks tasks,
      UnansweredRequests.Progress progress,
      LongSupplier nanoTime) {
    this.label = label;
    this.memory = memory;
    this.tasks = tasks;
    this.progress = progress;
    this.nanoTime = nanoTime;
    this.askedAt = nanoTime.getAsLong() - LONGEST_WAIT.toNanos();
  }

  /** The first changes after a pause do not wait, so a rare write costs no timer and no memory. */
  @Override
  public boolean mayWait(long bytes, Runnable writeLater) {
    long now = nanoTime.getAsLong();
    boolean isBusy = now - askedAt < LONGEST_WAIT.toNanos();
    askedAt = now;
    if (!isBusy || !memory.holdWaiting(bytes)) {
      return false;
    }
    write = writeLater;
    if (timer == null) {
      timer = tasks.after(LONGEST_WAIT, this::onTimer);
    }
    return true;
  }

  @Override
  public void written() {
    write = null;
    memory.endWaiting();
  }

  private void onTimer() {
    timer = null;
    writeNow();
  }

  /** Has the waiting changes written, if there are any. */
  void writeNow() {
    if (write == null) {
      return;
    }
    progress.otherCall(true);
    try {
      write.run();
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      throw StateMachineFailure.redacted(
          FailureCode.MACHINE_FAILED, label + " cannot write its rows", e);
    } finally {
      progress.otherCall(false);
    }
  }

  /** The state machine writes the waiting changes when it is closed. */
  void stop() {
    written();
    if (timer != null) {
      timer.cancel();
    }
  }
}

package org.raftactors.examples.kv;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * The time-out of a connection's present phase. A deadline that moves away is left to a task that
 * finds nothing due: that is cheaper than tasks for each request. Only the event loop touches it.
 */
final class ConnectionTimer {

  /** Stands for an infinite time-out, and overflows nothing. */
  private static final long LONGEST_NANOS = Duration.ofDays(36_500).toNanos();

  private @Nullable Runnable action;
  private long dueAt;
  private @Nullable Future<?> task;
  private long taskAt;

  /** Runs an action after a time, in place of the one before. */
  void set(EventExecutor loop, long millis, Runnable whenDue) {
    action = whenDue;
    dueAt = loop.ticker().nanoTime() + Math.min(MILLISECONDS.toNanos(millis), LONGEST_NANOS);
    if (task == null || dueAt - taskAt < 0) {
      schedule(loop);
    }
  }

  /** Drops the action. */
  void clear() {
    action = null;
  }

  /** Drops the action, and leaves no task in the event loop. */
  void close() {
    clear();
    cancelTask();
  }

  private void schedule(EventExecutor loop) {
    cancelTask();
    taskAt = dueAt;
    task = loop.schedule(() -> runIfDue(loop), dueAt - loop.ticker().nanoTime(), NANOSECONDS);
  }

  private void runIfDue(EventExecutor loop) {
    task = null;
    Runnable due = action;
    if (due == null) {
      return;
    }
    if (dueAt == taskAt) {
      action = null;
      due.run();
    } else {
      schedule(loop);
    }
  }

  private void cancelTask() {
    if (task != null) {
      task.cancel(false);
      task = null;
    }
  }
}

package org.raftactors.internal.commands.calls.attempts;

import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.process.TestClock;

/**
 * Gives {@link Attempts} time, chance and threads. All methods are thread-safe, and none runs a
 * task before it returns.
 */
public interface CallEnvironment {

  /** Reads the monotonic clock. */
  long nanos();

  long wallClockMillis();

  RandomGenerator random();

  /** Where memory is not simulated, it has no limit. */
  default long maxHeapBytes() {
    return Long.MAX_VALUE;
  }

  /** Returns the clock that waits for attempts, if a test has one. */
  default @Nullable TestClock testClock() {
    return null;
  }

  /** Runs a short task after a delay, and returns the code that cancels it. */
  Runnable after(long nanos, Runnable task);

  /** Runs a short task soon. */
  void execute(Runnable task);

  /** Starts work that may block, and returns the code that interrupts it. */
  Runnable startThread(String name, Runnable work);

  /**
   * Blocks a thread that has no work until it is woken. If this returns sooner, the thread ends.
   */
  void idle(CompletableFuture<?> woken);
}

package org.raftactors.cluster.internal.operations.archive;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** The time for which a node is the archiver. Once it is over, it stays so. Thread-safe. */
record Tenure(ProcessEnvironment process, long term, AtomicBoolean ended) {

  private static final Duration LOOK_EVERY = Duration.ofMillis(250);

  boolean isOver() {
    return ended.get();
  }

  void end() {
    ended.set(true);
  }

  /** Blocks for a while, or until the tenure is over. */
  void sleep(Duration time) throws InterruptedException {
    sleep(time, () -> false);
  }

  void sleep(Duration time, BooleanSupplier wakes) throws InterruptedException {
    long until = process.nanoTime() + time.toNanos();
    for (long left = time.toNanos();
        left > 0 && !isOver() && !wakes.getAsBoolean();
        left = until - process.nanoTime()) {
      process.sleep(Duration.ofNanos(Math.min(left, LOOK_EVERY.toNanos())));
    }
  }
}

package org.raftactors.internal.support.tracing;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.slf4j.LoggerFactory;

/**
 * Pauses a tracer that keeps beginning its spans slowly, since a span must begin on the thread of
 * its command. Such a tracer gets about a twentieth of that thread's time. Thread-safe.
 */
final class TracerPace {

  /** One slow span is no reason, because classes are loaded and threads are preempted. */
  static final int SLOW_SPANS_IN_A_ROW = 5;

  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final long LONGEST_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int PAUSE_FACTOR = 20;

  private static final ThrottledLog LOG =
      new ThrottledLog(LoggerFactory.getLogger(TracerPace.class));

  private final LongSupplier nanos;
  private volatile int slowInARow;
  private volatile long pausedUntil;

  TracerPace(LongSupplier nanos) {
    this.nanos = nanos;
  }

  boolean isPaused() {
    return slowInARow >= SLOW_SPANS_IN_A_ROW && nanos.getAsLong() - pausedUntil < 0;
  }

  <T> T measure(Supplier<T> begin) {
    long began = nanos.getAsLong();
    try {
      return begin.get();
    } finally {
      long took = nanos.getAsLong() - began;
      if (took >= SLOW_NANOS) {
        wasSlow(began + took, took);
      } else if (slowInARow > 0) {
        wasFast();
      }
    }
  }

  private synchronized void wasFast() {
    slowInARow = 0;
  }

  private synchronized void wasSlow(long now, long took) {
    pausedUntil = now + Math.min(PAUSE_FACTOR * took, LONGEST_PAUSE_NANOS);
    slowInARow = Math.min(slowInARow + 1, SLOW_SPANS_IN_A_ROW);
    if (slowInARow == SLOW_SPANS_IN_A_ROW) {
      LOG.warn(
          "spans are left out, because the tracer has taken {} ms to begin one. Samplers and the"
              + " onStart of span processors must not block",
          TimeUnit.NANOSECONDS.toMillis(took));
    }
  }
}

package org.raftactors.cluster.internal.operations.archive;

import java.time.Duration;

/**
 * The bytes that the archiver may ask of other nodes at once. They share their connections with
 * hellos, heartbeats, votes and requests, which must not wait long for them.
 *
 * <p>Each round begins with a small allowance. It grows at most twofold with each wave of answers,
 * to the size that takes {@link #DELAY} longer than the fastest wave. Thread-safe.
 */
final class Pace {

  private static final Duration DELAY = Duration.ofMillis(150);
  private static final int LEAST_BYTES = 8 << 10;
  private static final int MOST_BYTES = 64 << 20;

  private int allowance = LEAST_BYTES;
  private long fastestWaveNanos = Long.MAX_VALUE;
  private long waveBytes;
  private long waveNanos;

  synchronized int allowance() {
    return allowance;
  }

  /** Notes an answer of another node, with the time since its request. */
  synchronized void answered(int bytes, long nanos) {
    waveBytes += bytes;
    waveNanos = Math.max(waveNanos, nanos);
  }

  synchronized void endWave() {
    if (waveBytes > 0) {
      fastestWaveNanos = Math.min(fastestWaveNanos, waveNanos);
      double fitting =
          (double) waveBytes * (fastestWaveNanos + DELAY.toNanos()) / Math.max(1, waveNanos);
      allowance =
          (int) Math.max(LEAST_BYTES, Math.min(fitting, Math.min(2 * allowance, MOST_BYTES)));
    }
    waveBytes = 0;
    waveNanos = 0;
  }
}

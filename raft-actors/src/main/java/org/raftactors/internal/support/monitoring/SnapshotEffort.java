package org.raftactors.internal.support.monitoring;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the work of one replica on its snapshots, so that other nodes can tell a long snapshot
 * from a standstill. A <em>pass</em> writes, checks or restores one whole snapshot. For any thread.
 */
public final class SnapshotEffort {

  /**
   * The counts at one time.
   *
   * @param passes the number of passes that have begun
   * @param parts the number of parts that all passes have written or read
   */
  public record Sample(long passes, long parts) {}

  private final AtomicLong passes = new AtomicLong();
  private final AtomicLong parts = new AtomicLong();

  /** Counts the beginning of a pass. */
  public void begin() {
    passes.incrementAndGet();
  }

  /** Counts a part that was written or read. */
  public void advance() {
    parts.incrementAndGet();
  }

  /** {@return the present counts} */
  public Sample sample() {
    return new Sample(passes.get(), parts.get());
  }
}

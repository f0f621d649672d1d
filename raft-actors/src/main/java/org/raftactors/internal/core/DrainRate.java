package org.raftactors.internal.core;

/**
 * The measured rate at which a queue is worked off. Only time in which the queue holds something
 * counts, and recent time counts most. Not thread-safe; times are monotonic nanoseconds.
 */
public final class DrainRate {

  /** Busy time after which earlier samples lose half of their weight. */
  private static final long PERIOD = 250_000_000;

  private double earlierItems;
  private double earlierNanos;
  private long items;
  private long nanos;
  private long progressAt;

  /** Makes one that has measured nothing. */
  public DrainRate() {}

  /**
   * Notes that the queue was empty until now.
   *
   * @param now the time
   */
  public void filled(long now) {
    progressAt = now;
  }

  /**
   * Notes that items have left the queue.
   *
   * @param count of the items
   * @param now the time
   */
  public void drained(long count, long now) {
    items += count;
    nanos += Math.max(0, now - progressAt);
    progressAt = now;
    if (nanos >= PERIOD) {
      earlierItems = earlierItems / 2 + (double) items;
      earlierNanos = earlierNanos / 2 + (double) nanos;
      items = 0;
      nanos = 0;
    }
  }

  /**
   * Estimates the time that queued items take: at least as long as the queue has stood still.
   *
   * @param queued number of items
   * @param now the time
   * @return nanoseconds
   */
  public long timeFor(long queued, long now) {
    if (queued == 0) {
      return 0;
    }
    double measured = earlierItems + (double) items;
    double each = measured == 0 ? 0 : (earlierNanos + (double) nanos) / measured;
    return Math.max((long) (each * (double) queued), now - progressAt);
  }

  /**
   * Suggests a pause after a refusal: the time for half of the queue, from 1 ms to 1 s.
   *
   * @param queued number of items
   * @param now the time
   * @return nanoseconds
   */
  public long retryAfter(long queued, long now) {
    return Math.max(1_000_000, Math.min(1_000_000_000, timeFor(queued, now) / 2));
  }
}

package org.raftactors.internal.actor;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * The time that the monotonic clock has missed, as it does while a virtual machine is suspended.
 * The wall clock then gains on the monotonic clock. Owned by a replica's actor; nothing is durable.
 */
final class MissedTime {

  private static final long MILLI = 1_000_000;

  /** A smaller gain between two looks may be drift, or the time between the two readings. */
  private static final long LEAST_GAIN_MILLIS = 20;

  /** Gains that follow each other within this time are added up. */
  private static final long ADDED_WITHIN = 60_000 * MILLI;

  /** The wall clock minus the monotonic clock, at the last look. */
  private long leadMillis = Long.MAX_VALUE;

  private long leadBeforeMillis;
  private long gainedAt = -ADDED_WITHIN;

  /** Takes a reading of both clocks. */
  void look(long now, long wallClockMillis) {
    long lead = wallClockMillis - now / MILLI;
    if (lead - LEAST_GAIN_MILLIS > leadMillis) {
      if (now - gainedAt >= ADDED_WITHIN || leadMillis < leadBeforeMillis) {
        leadBeforeMillis = leadMillis;
      }
      gainedAt = now;
    }
    leadMillis = lead;
  }

  /** Returns the nanoseconds that may have been missed since a reading of the monotonic clock. */
  long since(long time) {
    return time >= 0 && time < gainedAt
        ? MILLISECONDS.toNanos(Math.max(0, leadMillis - leadBeforeMillis))
        : 0;
  }
}

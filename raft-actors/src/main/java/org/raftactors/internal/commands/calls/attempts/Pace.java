package org.raftactors.internal.commands.calls.attempts;

import java.time.Duration;

/**
 * Spaces the starts of one kind on a node, at that node's share of the rate. It begins without
 * credit, so that a node gains nothing by restarting. Belongs to a {@link CallSchedule}.
 */
final class Pace {

  /** Starts that are late, because timers are, may catch up by this much. */
  private static final long CREDIT_NANOS = Duration.ofMillis(100).toNanos();

  private final long spacingNanos;
  private final Attempts attempts;

  /** The time for which the last start has counted. */
  private long last;

  Pace(long spacingNanos, Attempts attempts) {
    this.spacingNanos = spacingNanos;
    this.attempts = attempts;
    this.last = attempts.environment.nanos();
  }

  boolean hasRate() {
    return spacingNanos > 0;
  }

  /** Returns the earliest time of the next start. */
  long nextStart() {
    return hasRate() ? last + spacingNanos * attempts.nodes() : Long.MIN_VALUE;
  }

  void started(long now) {
    last = Math.max(nextStart(), now - CREDIT_NANOS);
  }
}

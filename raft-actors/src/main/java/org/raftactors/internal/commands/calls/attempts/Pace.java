package org.raftactors.internal.commands.calls.attempts;

import java.time.Duration;

/**
 * Spaces the starts of one kind on a node, at that node's share of the rate. It earns starts only
 * while it has a share, and begins with none, so that nothing is gained by restarting or by moving
 * leaders. Belongs to a {@link CallSchedule}.
 */
final class Pace {

  /** Starts that are late, because timers are, may catch up by this much. */
  private static final long CREDIT_NANOS = Duration.ofMillis(100).toNanos();

  private final long spacingNanos;
  private double share;

  /** The time that is saved for starts, each of which costs the spacing. */
  private double saved;

  private long savedAt;

  Pace(long spacingNanos, long now) {
    this.spacingNanos = spacingNanos;
    this.savedAt = now;
  }

  boolean hasRate() {
    return spacingNanos > 0;
  }

  /** Returns the earliest time of the next start. */
  long nextStart() {
    if (!hasRate() || saved >= spacingNanos) {
      return Long.MIN_VALUE;
    }
    double wait = Math.ceil((spacingNanos - saved) / share);
    return wait > Long.MAX_VALUE / 4.0 ? Long.MAX_VALUE : savedAt + (long) wait;
  }

  /** Takes the part of the rate, from 0 to 1, that the node has from now on. */
  void share(double next, long now) {
    saved = Math.min(saved + share * (now - savedAt), spacingNanos + next * CREDIT_NANOS);
    savedAt = now;
    share = next;
  }

  void started(long now) {
    share(share, now);
    saved -= spacingNanos;
  }
}

package org.raftactors.state;

import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Notices that the time of a {@link MachineTestKit} moves in step with the real clock. That happens
 * if commands schedule themselves for a time that they compute from the real clock, and a month
 * would then take a month. A bound on the number of commands could not tell that from a test that
 * lets a year pass for a command that repeats every few seconds.
 *
 * <p>One instance watches one call of {@code advance}.
 */
final class RealClockWatch {

  /** The difference of the two clocks, and the real time since which it has stayed about so. */
  private static final class Distance {
    private final long toleranceMillis;
    private final long patienceMillis;
    private long millis = Long.MAX_VALUE / 2;
    private long since;

    Distance(Duration tolerance, Duration patience) {
      this.toleranceMillis = tolerance.toMillis();
      this.patienceMillis = patience.toMillis();
    }

    boolean hasStayed(long virtualMillis, long realMillis) {
      if (Math.abs(virtualMillis - realMillis - millis) > toleranceMillis) {
        millis = virtualMillis - realMillis;
        since = realMillis;
      }
      return realMillis - since >= patienceMillis;
    }
  }

  private final LongSupplier realMillis;

  /** The second rule takes longer, but also holds if the times have jitter or many keys have it. */
  private final List<Distance> rules =
      List.of(
          new Distance(Duration.ofMillis(50), Duration.ofSeconds(3)),
          new Distance(Duration.ofSeconds(3), Duration.ofMinutes(1)));

  RealClockWatch(LongSupplier realMillis) {
    this.realMillis = realMillis;
  }

  /** Notes the time of the next scheduled command, and tells whether it follows the real clock. */
  boolean isFollowedBy(long virtualMillis) {
    long now = realMillis.getAsLong();
    return rules.stream().anyMatch(rule -> rule.hasStayed(virtualMillis, now));
  }
}

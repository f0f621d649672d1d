package org.raftactors.internal.support.util;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A pause that doubles after each failure, up to a bound. It reads no clock and has no randomness.
 * The unit is nanoseconds if it was made from durations, and otherwise the unit of its user.
 *
 * @param first the pause after the first failure
 * @param longest the bound of the doubling
 * @param pause the pause that is due now
 */
public record BackOff(long first, long longest, long pause) {

  public static BackOff of(long first, long longest) {
    return new BackOff(first, longest, first);
  }

  public static BackOff of(Duration first, Duration longest) {
    return of(TimeUnit.NANOSECONDS.convert(first), TimeUnit.NANOSECONDS.convert(longest));
  }

  public Duration duration() {
    return Duration.ofNanos(pause);
  }

  public boolean isLongest() {
    return pause == longest;
  }

  /** Returns the back-off for the next failure. */
  public BackOff doubled() {
    return new BackOff(first, longest, pause > longest / 2 ? longest : 2 * pause);
  }

  /** Returns the back-off after a success. It allocates nothing unless a failure came before. */
  public BackOff reset() {
    return pause == first ? this : of(first, longest);
  }
}

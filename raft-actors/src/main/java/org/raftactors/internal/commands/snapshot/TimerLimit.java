package org.raftactors.internal.commands.snapshot;

import java.time.Duration;

/** The longest time that Pekko's scheduler takes; settings may name longer ones. */
public final class TimerLimit {

  /** 2^31 ticks of 10 ms, rounded down. */
  private static final Duration LONGEST = Duration.ofDays(248);

  private TimerLimit() {}

  /**
   * A duration that a timer can be set to.
   *
   * @param wanted any duration
   * @return that, or the longest possible one if it is less
   */
  public static Duration cut(Duration wanted) {
    return wanted.compareTo(LONGEST) < 0 ? wanted : LONGEST;
  }
}

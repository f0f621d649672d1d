package org.raftactors.internal.core.once;

/**
 * A hybrid logical clock. A stamp holds milliseconds since 1970 above a counter of 20 bits. It is
 * greater than all that this clock gave or observed before, whatever the wall clock does.
 *
 * <p>Safe for any thread. Nothing of it is durable.
 */
public final class HybridClock {
  private static final int COUNTER_BITS = 20;

  /** The year 2109. Nothing later is taken over, which leaves half of all stamps for counting. */
  private static final long MAX_MILLIS = 1L << 42;

  private long last;

  /** Makes a clock that has given no stamp. */
  public HybridClock() {}

  /**
   * Stamps an event.
   *
   * @param wallMillis the wall clock, in milliseconds since 1970
   * @return a positive stamp
   */
  public synchronized long next(long wallMillis) {
    last = Math.max(last + 1, Math.min(Math.max(0, wallMillis), MAX_MILLIS) << COUNTER_BITS);
    return last;
  }

  /**
   * Orders later stamps behind one of another clock.
   *
   * @param stamp the other clock's stamp
   */
  public synchronized void observe(long stamp) {
    last = Math.max(last, Math.min(stamp, MAX_MILLIS << COUNTER_BITS));
  }

  /**
   * {@return the physical part of a stamp, in milliseconds since 1970}
   *
   * @param stamp a stamp
   */
  public static long millis(long stamp) {
    return stamp >>> COUNTER_BITS;
  }
}

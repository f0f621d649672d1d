package org.raftactors.testkit.internal.actors;

import org.raftactors.internal.actor.machine.ReplicaClock;

/**
 * A node's clocks: the monotonic one runs a bit fast or slow, and the time of day may be anything
 * and jump.
 */
final class NodeClock implements ReplicaClock {

  static final long YEAR_MILLIS = 366 * 86_400_000L;
  private static final long MONOTONIC_START = 1_000_000_000L;
  static final long EPOCH_MILLIS = 1_700_000_000_000L;
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final EventLoop loop;
  private final double rate;
  private long wallOffsetMillis;

  /**
   * A clock.
   *
   * @param rate of the monotonic clock, 1 for a correct one
   */
  NodeClock(EventLoop loop, double rate) {
    this.loop = loop;
    this.rate = rate;
  }

  /** After a skipped year, new commands wait for the next, so that recurring ones come to rest. */
  static long earliestSchedule(long now) {
    return now < EPOCH_MILLIS + YEAR_MILLIS / 2 ? 0 : now + YEAR_MILLIS / 2;
  }

  /** The time of day jumps. */
  void jump(long millis) {
    wallOffsetMillis += millis;
  }

  @Override
  public long nanos() {
    return MONOTONIC_START + (long) (loop.now() * rate);
  }

  @Override
  public long wallClockMillis() {
    return EPOCH_MILLIS + wallOffsetMillis + loop.now() / NANOS_PER_MILLI;
  }
}

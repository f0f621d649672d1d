package org.raftactors.cluster.nodesim.process;

import java.time.Duration;

/**
 * The clocks of one machine. The monotonic clock may run fast or slow, and may stand still, as it
 * does while a virtual machine is suspended. The wall clock may jump in both directions.
 */
public final class MachineClock {

  private static final long EPOCH_MILLIS = 1_800_000_000_000L;

  /** The time for which a node ignores a forward leap, according to monitoring.md. */
  public static final Duration LEAP_LASTS = Duration.ofSeconds(65);

  private final World world;
  private long readingThen;
  private long then;
  private double rate = 1;
  private boolean stopped;
  private long stoppedAt;
  private long wallOffsetMillis;
  private long leaptMillis;
  private long ignoredUntil = Long.MIN_VALUE;
  private long aheadUntil = Long.MIN_VALUE;

  /** Creates correct clocks. The monotonic clock starts at any value, as a real clock does. */
  public MachineClock(World world, long firstReading) {
    this.world = world;
    this.then = world.now();
    this.readingThen = firstReading;
  }

  public long nanos() {
    return stopped ? readingThen : readingThen + (long) ((world.now() - then) * rate);
  }

  public long millis() {
    return EPOCH_MILLIS + wallOffsetMillis + world.now() / 1_000_000;
  }

  /** Sets the speed of the monotonic clock, which is 1 for a correct clock. */
  public void drift(double newRate) {
    rebase();
    rate = newRate;
  }

  /** Stops the monotonic clock, or lets it run again. */
  public void standStill(boolean still) {
    rebase();
    aheadUntil = stopped ? world.now() : aheadUntil;
    if (stopped && !still) {
      noteLeap(stoppedAt);
    } else if (!stopped) {
      stoppedAt = world.now();
    }
    stopped = still;
  }

  /** Lets the running task seem to take some time, as the monotonic clock measures it. */
  public void spend(Duration time) {
    readingThen += time.toNanos();
  }

  /** Moves the wall clock. */
  public void jump(Duration by) {
    aheadUntil = wallOffsetMillis > 0 ? world.now() : aheadUntil;
    wallOffsetMillis += by.toMillis();
    if (by.toSeconds() >= 5) {
      leaptMillis += by.toMillis();
      noteLeap(world.now());
    }
  }

  /** A leap that begins while an earlier one is ignored has to outlast that one first. */
  private void noteLeap(long beganAt) {
    long leftOfEarlier = ignoredUntil > beganAt ? ignoredUntil - beganAt : 0;
    long lasts = LEAP_LASTS.toNanos();
    ignoredUntil = world.now() + Math.min(leftOfEarlier, lasts) + lasts;
  }

  /**
   * Returns the virtual time until which a node may ignore the suspensions so far, and the forward
   * jumps of at least 5 s.
   */
  public long ignoredUntil() {
    return ignoredUntil;
  }

  /** Returns the sum of the wall clock's forward jumps of at least 5 s. */
  public long leaptMillis() {
    return leaptMillis;
  }

  /**
   * Tells whether the wall clock has run ahead after a virtual time, either of the true time or of
   * a monotonic clock that stood still.
   */
  public boolean wasAheadAfter(long time) {
    return stopped || wallOffsetMillis > 0 || aheadUntil > time;
  }

  /** Returns the virtual time until the monotonic clock shows a reading, if it keeps running. */
  long until(long reading) {
    return (long) Math.ceil((reading - nanos()) / rate);
  }

  private void rebase() {
    readingThen = nanos();
    then = world.now();
  }
}

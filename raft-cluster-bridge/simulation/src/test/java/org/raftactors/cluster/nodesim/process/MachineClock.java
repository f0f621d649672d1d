package org.raftactors.cluster.nodesim.process;

import java.time.Duration;

/**
 * The clocks of one machine. The monotonic clock may run fast or slow, and may stand still, as it
 * does while a virtual machine is suspended. The wall clock may jump in both directions.
 */
public final class MachineClock {

  private static final long EPOCH_MILLIS = 1_800_000_000_000L;

  private final World world;
  private long readingThen;
  private long then;
  private double rate = 1;
  private boolean stopped;
  private long wallOffsetMillis;
  private long leaptMillis;
  private long leaptAt = Long.MIN_VALUE;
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
    leaptAt = stopped && !still ? world.now() : leaptAt;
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
    leaptMillis += by.toSeconds() >= 5 ? by.toMillis() : 0;
    leaptAt = by.toSeconds() >= 5 ? world.now() : leaptAt;
  }

  /** Returns the virtual time of the last resumption, or forward jump of at least 5 s. */
  public long leaptAt() {
    return leaptAt;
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

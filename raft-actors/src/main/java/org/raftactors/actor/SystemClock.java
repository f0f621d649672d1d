package org.raftactors.actor;

/** The machine's clocks; time begins when the first replica of the process asks. */
enum SystemClock implements ReplicaClock {
  INSTANCE;

  /** For fault tests: the share by which the monotonic clock runs fast, or slow if negative. */
  private static final double DRIFT = Long.getLong("raftactors.test.clock-drift-ppm", 0) / 1e6;

  /** Which may be negative, as readings of this clock are. */
  private final long base = System.nanoTime();

  @Override
  public long nanos() {
    long passed = System.nanoTime() - base;
    return DRIFT == 0 ? passed : passed + (long) (passed * DRIFT);
  }

  @Override
  public long wallClockMillis() {
    return System.currentTimeMillis();
  }
}

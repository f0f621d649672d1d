package org.raftactors.internal.actor.machine;

import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.SteadyClock;

/** The clocks of a process; time begins when the first replica of the process asks. */
final class SystemClock implements ReplicaClock {

  /** For fault tests: the share by which the monotonic clock runs fast, or slow if negative. */
  private static final double DRIFT = Long.getLong("raftactors.test.clock-drift-ppm", 0) / 1e6;

  private final ProcessEnvironment process;

  /** Which may be negative, as readings of this clock are. */
  private final long base;

  private final SteadyClock steady;

  SystemClock(ProcessEnvironment process) {
    this.process = process;
    this.base = process.nanoTime();
    this.steady = SteadyClock.of(process);
  }

  @Override
  public long nanos() {
    long passed = process.nanoTime() - base;
    return DRIFT == 0 ? passed : passed + (long) (passed * DRIFT);
  }

  @Override
  public long wallClockMillis() {
    return process.currentTimeMillis();
  }

  @Override
  public long steadyMillis() {
    return steady.millis();
  }
}

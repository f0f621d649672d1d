package org.raftactors.internal.actor.machine;

import java.time.Duration;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.SteadyClock;

/** The time, so that tests can have their own. */
public interface ReplicaClock {

  /**
   * Monotonic time, for every duration.
   *
   * @return nanoseconds since some moment, at least 0
   */
  long nanos();

  /**
   * The time of day, for reports and to notice a suspended machine.
   *
   * @return milliseconds since 1970
   */
  long wallClockMillis();

  /**
   * The time of day for the timestamps of entries, and for all else that cannot be undone. The
   * clocks of a process {@linkplain SteadyClock follow a leap only after it has lasted}, whereas
   * the clock of a test jumps at once.
   *
   * @return milliseconds since 1970, at most those of the wall clock
   */
  default long steadyMillis() {
    return wallClockMillis();
  }

  /**
   * A duration in nanoseconds.
   *
   * @param duration however long
   * @return less than {@link Long#MAX_VALUE}, which the core takes for never
   */
  static long nanosOf(Duration duration) {
    Duration most = Duration.ofNanos(Long.MAX_VALUE - 1);
    return duration.compareTo(most) >= 0 ? Long.MAX_VALUE - 1 : duration.toNanos();
  }

  /**
   * The clocks of a process.
   *
   * @param process supplies the time
   * @return a clock that all replicas of a process share
   */
  static ReplicaClock of(ProcessEnvironment process) {
    return process.shared(SystemClock.class, () -> new SystemClock(process));
  }
}

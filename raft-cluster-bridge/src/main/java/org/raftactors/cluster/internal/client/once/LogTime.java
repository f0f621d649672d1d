package org.raftactors.cluster.internal.client.once;

import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.client.routing.ClientEnvironment;
import org.raftactors.internal.core.ClockReport;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.SteadyClock;
import org.raftactors.internal.support.process.TestClock;
import org.raftactors.internal.support.requests.Expired;

/**
 * A sender's estimate of the log time of one partition. That is the process's {@link SteadyClock},
 * unless a refusal has named another time. The estimate then goes on from that time with the
 * monotonic clock, so it stays right when a wrong wall clock is corrected. Guarded by the sender's
 * lock. Nothing is durable.
 */
final class LogTime {

  private static final long MILLI = 1_000_000;

  /** Up to this difference, the clock of the process counts as right. */
  private static final long TOLERANCE_MILLIS = 5_000;

  /**
   * The readings of the clocks at the start of a call.
   *
   * @param heardMillis the time by the clocks that any refusal in this process has named last
   */
  record Start(long nanos, long steadyMillis, long wallMillis, long heardMillis) {}

  /**
   * The clocks of a process. With them, a wrong clock costs one call, not one for each partition.
   */
  static final class Clocks {
    private final ProcessEnvironment process;
    private final SteadyClock steady;

    /** The clocks of the last refusal, minus the monotonic clock. */
    private volatile long heardLead = Long.MIN_VALUE / 2;

    private Clocks(ProcessEnvironment process, SteadyClock steady) {
      this.process = process;
      this.steady = steady;
    }

    static Clocks of(ProcessEnvironment process) {
      SteadyClock steady = SteadyClock.of(process);
      return process.shared(Clocks.class, () -> new Clocks(process, steady));
    }

    Start read(ClientEnvironment environment) {
      TestClock test = environment.testClock();
      return new Start(
          environment.now(),
          test == null ? steady.millis() : test.wallClockMillis(),
          process.currentTimeMillis(),
          heardLead + process.nanoTime() / MILLI);
    }
  }

  private final ClientEnvironment environment;
  private @Nullable Expired told;
  private long toldAt;

  LogTime(ClientEnvironment environment) {
    this.environment = environment;
  }

  long at(Start start) {
    if (told != null) {
      long passed = (start.nanos - toldAt) / MILLI;
      long ahead = Math.max(0, told.logMillis() - told.clocksMillis());
      long estimate = told.logMillis() + passed - Math.min(ahead, passed / ClockReport.SLOWER);
      if (Math.abs(estimate - start.steadyMillis) > TOLERANCE_MILLIS) {
        return estimate;
      }
      told = null;
    }
    return start.steadyMillis;
  }

  /** Takes in the refusal of a copy. Its times are from any moment since that copy was sent. */
  void refused(Expired refusal, long sentAt) {
    Clocks clocks = Clocks.of(environment.process());
    Start now = clocks.read(environment);
    long behind = now.steadyMillis - refusal.logMillis();
    boolean isRight =
        behind >= -TOLERANCE_MILLIS && behind <= (now.nanos - sentAt) / MILLI + TOLERANCE_MILLIS;
    told = isRight ? null : refusal;
    toldAt = now.nanos;
    clocks.heardLead = refusal.clocksMillis() - clocks.process.nanoTime() / MILLI;
  }
}

package org.raftactors.internal.actor.shared;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.raftactors.PartitionId;
import org.raftactors.internal.actor.machine.ReplicaClock;
import org.raftactors.internal.core.ClockReport;
import org.raftactors.internal.support.monitoring.LastingProblems.Kind;
import org.raftactors.internal.support.monitoring.LastingProblems.Problem;

/**
 * A leader's last look at a log time that is ahead of the clocks. A sleeping leader does not look
 * again, so the present lead is computed from that look. For any thread.
 *
 * @param lookedAt the monotonic time of the look
 */
record LogTimeWatch(
    PartitionId partition,
    ClockReport report,
    long lookedAt,
    ReplicaClock clock,
    BooleanSupplier leads) {

  /** As for the clocks of two nodes, a smaller difference is not worth a finding. */
  static final long LIMIT_MILLIS = 5_000;

  private static final String REMEDY =
      "Check the time service of every node, but do not set a right clock forward. The log time"
          + " never goes back, and runs a tenth slower until the clocks have caught up. Until then,"
          + " context.timestamp() is too late, and commands that are scheduled for a time of the"
          + " calendar run early.";

  List<Problem> problems() {
    long passed = Duration.ofNanos(clock.nanos() - lookedAt).toMillis();
    long lost = passed / ClockReport.SLOWER;
    // A clock that was behind may have been set right since the look.
    long ahead =
        Math.min(report.logAheadMillis(), report.logMillis() + passed - clock.wallClockMillis())
            - lost;
    if (ahead < LIMIT_MILLIS || !leads.getAsBoolean()) {
      return List.of();
    }
    String text =
        "leads %s, whose log time is %s ahead of the clocks, because a clock has been wrong. The"
            + " clocks catch up in about %s";
    return List.of(
        Problem.of(
                Kind.LOG_TIME_AHEAD,
                text.formatted(partition, words(ahead), words(ahead * ClockReport.SLOWER)),
                REMEDY)
            .in(partition)
            .withFigure("aheadMillis", ahead));
  }

  private static String words(long millis) {
    long seconds = Math.round(millis / 1e3);
    if (seconds < 120) {
      return seconds + " s";
    } else if (seconds < 2 * 3_600) {
      return Math.round(seconds / 60.0) + " min";
    }
    return seconds < 3 * 86_400
        ? Math.round(seconds / 3_600.0) + " h"
        : Math.round(seconds / 86_400.0) + " days";
  }
}

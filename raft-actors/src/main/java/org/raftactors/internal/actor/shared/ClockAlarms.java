package org.raftactors.internal.actor.shared;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.ClockReport;
import org.raftactors.internal.support.process.SteadyClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says that clocks are apart, or a log ahead of them: once it has lasted, once for all partitions
 * of an actor system, and again as long as it lasts. Called by every leader now and then.
 */
final class ClockAlarms {

  private static final Logger logger = LoggerFactory.getLogger(ClockAlarms.class);

  private static final long LIMIT_MILLIS = TimeUnit.MINUTES.toMillis(1);
  private static final long LASTS_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long AGAIN_NANOS = TimeUnit.HOURS.toNanos(1);

  /** When it was seen last, and when it is to be said. */
  private static final class Trouble {
    long seenAt;
    long dueAt;
  }

  private final LongAdder differences = new LongAdder();

  /** By the replica whose clock is wrong, or by the name of what is. Touched only in trouble. */
  private final Map<Object, Trouble> troubles = new HashMap<>();

  long differences() {
    return differences.sum();
  }

  void look(Supplier<String> partition, ClockReport report, long now) {
    ReplicaId furthest = report.furthest();
    if (furthest != null && Math.abs(report.clockAheadMillis()) >= LIMIT_MILLIS) {
      // A clock that was set right, or whose machine was suspended, still seems behind for a while.
      long grace = report.clockAheadMillis() < 0 ? SteadyClock.LASTING.toNanos() : 0;
      if (isDue(furthest, grace, now)) {
        logger.error(
            "{}: the wall clock of {} is {} s {} what a majority of the replicas' clocks says. The"
                + " time of the log does not follow it; set that clock right",
            partition.get(),
            furthest,
            Math.abs(report.clockAheadMillis()) / 1_000,
            report.clockAheadMillis() > 0 ? "ahead of" : "behind");
      }
    }
    if (report.logAheadMillis() >= LIMIT_MILLIS && isDue("log", 0, now)) {
      logger.error(
          "{}: the time of the log is {} s ahead of the clocks, since a wrong clock has stamped"
              + " entries. It goes on a tenth slower than they do until they have caught up, and so"
              + " does what ApplyContext.timestamp() gives; other partitions may be in the same"
              + " state",
          partition.get(),
          report.logAheadMillis() / 1_000);
    }
  }

  private synchronized boolean isDue(Object what, long graceNanos, long now) {
    Trouble trouble = troubles.get(what);
    if (trouble == null || now - trouble.seenAt > LASTS_NANOS) {
      trouble = new Trouble();
      trouble.dueAt = now + LASTS_NANOS + graceNanos;
      troubles.put(what, trouble);
    }
    trouble.seenAt = now;
    if (now - trouble.dueAt < 0) {
      return false;
    }
    trouble.dueAt = now + AGAIN_NANOS;
    differences.increment();
    return true;
  }
}

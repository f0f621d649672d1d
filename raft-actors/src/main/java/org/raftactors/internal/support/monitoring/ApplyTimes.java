package org.raftactors.internal.support.monitoring;

import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.LogEntry;
import org.slf4j.LoggerFactory;

/** Records how long a replica's calls of {@code apply} take, and logs the slow ones. */
public record ApplyTimes(Histogram histogram, String replica) {

  private static final ThrottledLog LOG =
      new ThrottledLog(LoggerFactory.getLogger(ApplyTimes.class));

  /** Each id gets a line of its own, which must not use up the places of the other lines. */
  private static final ThrottledLog WITH_IDS =
      new ThrottledLog(LoggerFactory.getLogger(ApplyTimes.class));

  private static final long SLOW_NANOS = 100_000_000;

  /** Logs no warning, because the loading of classes or a pause of the JVM can be the cause. */
  public void record(@Nullable Object command, LogEntry entry, long nanos) {
    histogram.record(nanos);
    if (nanos >= SLOW_NANOS) {
      String type = command == null ? "null" : command.getClass().getName();
      String id = LoggedIds.of(entry);
      ThrottledLog log = id.isEmpty() ? LOG.about(type) : WITH_IDS.about(id);
      log.info(
          "{} took {} ms to apply a {}{}", replica, nanos / 1_000_000, type, LoggedIds.suffix(id));
    }
  }
}

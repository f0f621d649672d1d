package org.raftactors.cluster.internal.runtime.explain;

import java.util.List;
import java.util.Map;
import org.raftactors.internal.support.monitoring.Histogram;

/**
 * The figures of a node that the status page shows, and that no finding depends on.
 *
 * @param ready the answer of its readiness check; false if the check was late
 * @param sizes the bytes of the partitions that it leads, by their ids
 * @param periods the requests of its clients in the last minutes, the newest period first
 */
public record ServiceFacts(boolean ready, Map<Long, Long> sizes, List<Period> periods) {

  /** The requests that have ended in about ten seconds, with their durations in nanoseconds. */
  public record Period(
      long millis, long requests, long failures, List<Histogram.Bucket> durations) {}
}

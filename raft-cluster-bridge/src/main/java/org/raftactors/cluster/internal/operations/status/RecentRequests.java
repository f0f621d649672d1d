package org.raftactors.cluster.internal.operations.status;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.raftactors.cluster.internal.runtime.explain.ServiceFacts.Period;
import org.raftactors.internal.support.monitoring.Histogram.Bucket;

/** Turns readings of the clients' totals into periods. Belongs to the {@link FactsActor}. */
final class RecentRequests {

  private static final int KEPT = 30;

  private Period before;
  private List<Period> periods = List.of();

  RecentRequests(Period totals) {
    before = totals;
  }

  void add(Period totals) {
    List<Bucket> grown = new ArrayList<>();
    for (int i = 0; totals.requests() > before.requests() && i < totals.durations().size(); i++) {
      Bucket now = totals.durations().get(i);
      Bucket then = before.durations().get(i);
      grown.add(new Bucket(now.upperBound(), now.count() - then.count(), now.sum() - then.sum()));
    }
    long millis = Math.max(1, totals.millis() - before.millis());
    long failures = totals.failures() - before.failures();
    Period last = new Period(millis, totals.requests() - before.requests(), failures, grown);
    periods = Stream.concat(Stream.of(last), periods.stream()).limit(KEPT).toList();
    before = totals;
  }

  List<Period> newestFirst() {
    return periods;
  }
}

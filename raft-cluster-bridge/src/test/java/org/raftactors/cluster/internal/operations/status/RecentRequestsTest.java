package org.raftactors.cluster.internal.operations.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.runtime.explain.ServiceFacts.Period;
import org.raftactors.internal.support.monitoring.Histogram.Bucket;

class RecentRequestsTest {

  private static Period period(long millis, long count) {
    return new Period(millis, 2 * count, count, List.of(new Bucket(10, count, 5 * count)));
  }

  @Test
  void periods_holdTheGrowthOfTheLastThirtyReadings() {
    RecentRequests recent = new RecentRequests(period(0, 0));
    for (long i = 1; i <= 100; i++) {
      recent.add(period(10_000 * i, i * (i + 1) / 2));
    }

    assertThat(recent.newestFirst())
        .hasSize(30)
        .startsWith(period(10_000, 100))
        .endsWith(period(10_000, 71));
  }
}

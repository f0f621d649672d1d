package org.raftactors.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.support.monitoring.Histogram;

class HistogramFeedTest {

  private final List<Long> recorded = new ArrayList<>();
  private List<Histogram.Bucket> buckets = List.of();

  private void between10And100(long count, long sum) {
    buckets = List.of(new Histogram.Bucket(10, 0, 0), new Histogram.Bucket(100, count, sum));
  }

  @Test
  void feed_carriesCountAndSumOverOnce() {
    between10And100(3, 100);
    HistogramFeed feed = new HistogramFeed(() -> buckets, recorded::add);
    feed.refresh();
    feed.refresh();
    assertThat(recorded).containsExactly(33L, 33L, 34L);
  }

  @Test
  void values_stayInTheirBucket_whenTheSumIsAheadOfTheCount() {
    between10And100(1, 180);
    HistogramFeed feed = new HistogramFeed(() -> buckets, recorded::add);
    feed.refresh();
    between10And100(2, 180);
    feed.refresh();
    assertThat(recorded).containsExactly(100L, 80L);
  }

  @Test
  void longHistory_isLeftOut() {
    long many = HistogramFeed.MAX_HISTORY + 1;
    between10And100(many, 20 * many);
    HistogramFeed feed = new HistogramFeed(() -> buckets, recorded::add);
    between10And100(many + 1, 20 * many + 70);
    feed.refresh();
    assertThat(recorded).containsExactly(70L);
  }

  @Test
  void sample_isBoundedAndKeepsProportionsAndRareValues() {
    between10And100(0, 0);
    HistogramFeed feed = new HistogramFeed(() -> buckets, recorded::add);
    buckets =
        List.of(
            new Histogram.Bucket(10, 180_000, 900_000), new Histogram.Bucket(100, 20_000, 400_000));
    feed.refreshBySample();
    assertThat(recorded).hasSize(5_000).filteredOn(value -> value == 20).hasSize(500);

    buckets =
        List.of(
            new Histogram.Bucket(10, 360_000, 1_800_000),
            new Histogram.Bucket(100, 20_001, 400_077));
    feed.refreshBySample();
    feed.refreshBySample();
    assertThat(recorded).hasSizeLessThan(10_000).containsOnlyOnce(77L);
  }
}

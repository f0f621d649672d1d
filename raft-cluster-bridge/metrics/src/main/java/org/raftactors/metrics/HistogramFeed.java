package org.raftactors.metrics;

import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.raftactors.internal.support.monitoring.Histogram;

/**
 * Carries the growth of a histogram over to a meter, since Micrometer takes single values only.
 * Each new value is recorded as the mean of the new ones in its bucket: buckets, count and sum come
 * out exactly, and the maximum within its bucket.
 */
final class HistogramFeed {

  /** Most values from before the binding that are carried over; a longer history is left out. */
  static final long MAX_HISTORY = 500_000;

  /** The approximate number of values that {@link #refreshBySample} carries over at most. */
  static final long SAMPLE = 5_000;

  private final Supplier<List<Histogram.Bucket>> source;
  private final LongConsumer meter;
  private final long[] counts;
  private final long[] sums;

  HistogramFeed(Supplier<List<Histogram.Bucket>> source, LongConsumer meter) {
    this.source = source;
    this.meter = meter;
    List<Histogram.Bucket> history = source.get();
    boolean skips = history.stream().mapToLong(Histogram.Bucket::count).sum() > MAX_HISTORY;
    this.counts = history.stream().mapToLong(bucket -> skips ? bucket.count() : 0).toArray();
    this.sums = history.stream().mapToLong(bucket -> skips ? bucket.sum() : 0).toArray();
  }

  void refresh() {
    carry(source.get(), 1);
  }

  /** Bounds the work by thinning all buckets alike. A bucket that has grown keeps a value. */
  void refreshBySample() {
    List<Histogram.Bucket> buckets = source.get();
    long all = buckets.stream().mapToLong(Histogram.Bucket::count).sum();
    carry(buckets, 1 + (all - Arrays.stream(counts).sum() - 1) / SAMPLE);
  }

  private void carry(List<Histogram.Bucket> buckets, long stride) {
    for (int i = 0; i < buckets.size(); i++) {
      Histogram.Bucket bucket = buckets.get(i);
      long lowest = i == 0 ? 0 : buckets.get(i - 1).upperBound() + 1;
      while (counts[i] < bucket.count()) {
        // The sum may be a value ahead of the count: the next refresh makes up for that.
        long mean = (bucket.sum() - sums[i]) / (bucket.count() - counts[i]);
        long value = Math.max(lowest, Math.min(bucket.upperBound(), mean));
        meter.accept(value);
        long covered = Math.min(stride, bucket.count() - counts[i]);
        counts[i] += covered;
        sums[i] += covered * value;
      }
    }
  }
}

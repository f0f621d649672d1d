package org.raftactors.internal.support.monitoring;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/**
 * Counts values in fixed buckets. For any thread; recording takes no lock and allocates nothing.
 */
public final class Histogram {

  /**
   * The values above the bound of the bucket before. Count and sum may be a few values apart.
   *
   * @param upperBound highest value; {@link Long#MAX_VALUE} for the last bucket
   * @param count number of values
   * @param sum their sum
   */
  public record Bucket(long upperBound, long count, long sum) {}

  private final long[] bounds;
  private final LongAdder[] counts;
  private final LongAdder[] sums;

  Histogram(long... ascendingBounds) {
    bounds = Arrays.copyOf(ascendingBounds, ascendingBounds.length + 1);
    bounds[ascendingBounds.length] = Long.MAX_VALUE;
    counts = Arrays.stream(bounds).mapToObj(any -> new LongAdder()).toArray(LongAdder[]::new);
    sums = Arrays.stream(bounds).mapToObj(any -> new LongAdder()).toArray(LongAdder[]::new);
  }

  /**
   * Counts a value.
   *
   * @param value at least 0
   */
  public void record(long value) {
    int bucket = 0;
    while (value > bounds[bucket]) {
      bucket++;
    }
    sums[bucket].add(value);
    counts[bucket].increment();
  }

  /** {@return all values so far, by ascending bound} */
  public List<Bucket> buckets() {
    return IntStream.range(0, bounds.length)
        .mapToObj(i -> new Bucket(bounds[i], counts[i].sum(), sums[i].sum()))
        .toList();
  }
}

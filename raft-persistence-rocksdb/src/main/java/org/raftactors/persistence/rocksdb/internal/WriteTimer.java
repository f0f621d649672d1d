package org.raftactors.persistence.rocksdb.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** Keeps the durations of batches without allocating. The writer records, and anyone reads. */
final class WriteTimer {

  static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long[] BOUNDS =
      LongStream.of(
              100,
              250,
              500,
              1_000,
              2_500,
              5_000,
              10_000,
              25_000,
              50_000,
              100_000,
              250_000,
              500_000,
              1_000_000,
              2_500_000,
              5_000_000,
              10_000_000,
              Long.MAX_VALUE)
          .map(TimeUnit.MICROSECONDS::toNanos)
          .toArray();

  private static final class Window {
    long number = Long.MIN_VALUE;
    long count;
    long sum;
    long max;
  }

  private final long[] counts = new long[BOUNDS.length];
  private final long[] sums = new long[BOUNDS.length];
  private final Window[] windows = {new Window(), new Window()};

  synchronized void record(long nanos, long now) {
    int bucket = 0;
    while (nanos > BOUNDS[bucket]) {
      bucket++;
    }
    counts[bucket]++;
    sums[bucket] += nanos;

    long number = Math.floorDiv(now, WINDOW_NANOS);
    Window window = windows[Math.floorMod(number, windows.length)];
    if (window.number != number) {
      window.number = number;
      window.count = 0;
      window.sum = 0;
      window.max = 0;
    }
    window.count++;
    window.sum += nanos;
    window.max = Math.max(window.max, nanos);
  }

  synchronized WriteTimes snapshot(long now) {
    long count = 0;
    long sum = 0;
    long max = 0;
    for (Window window : windows) {
      if (window.number >= Math.floorDiv(now, WINDOW_NANOS) - 1) {
        count += window.count;
        sum += window.sum;
        max = Math.max(max, window.max);
      }
    }
    List<WriteTimes.Bucket> buckets = new ArrayList<>(BOUNDS.length);
    for (int i = 0; i < BOUNDS.length; i++) {
      buckets.add(new WriteTimes.Bucket(BOUNDS[i], counts[i], sums[i]));
    }
    return new WriteTimes(List.copyOf(buckets), count, count == 0 ? 0 : sum / count, max);
  }
}

package org.raftactors.internal.support.monitoring;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Decides which repetitions of a line are logged. For any thread; its memory is bounded. */
final class Repeats {

  static final long SUPPRESSED = -1;

  /** Lines that are told apart. Further ones count as repetitions of each other. */
  static final int MAX_KEYS = 64;

  private static final long FIRST_GAP = Duration.ofMinutes(1).toNanos();
  private static final long GROWTH = 4;

  /** Time without a repetition after which the line is news again. */
  private static final long QUIET = Duration.ofMinutes(10).toNanos();

  private static final Object OTHERS = new Object();

  private static final class Series {
    long seenAt;
    long loggedAt;
    long gap;
    long suppressed;
  }

  private final Map<Object, Series> lines = new HashMap<>();

  /** Returns {@link #SUPPRESSED}, or the number of repetitions suppressed since the last line. */
  synchronized long admit(Object key, long now) {
    Series series = seriesOf(key, now);
    boolean isNews = series.gap == 0 || now - series.seenAt >= QUIET;
    series.seenAt = now;
    if (!isNews && now - series.loggedAt < series.gap) {
      series.suppressed++;
      return SUPPRESSED;
    }
    long suppressed = series.suppressed;
    series.suppressed = 0;
    series.loggedAt = now;
    series.gap = isNews ? FIRST_GAP : series.gap * GROWTH;
    return suppressed;
  }

  private Series seriesOf(Object key, long now) {
    Series known = lines.get(key);
    if (known != null) {
      return known;
    }
    lines.values().removeIf(series -> now - series.seenAt >= QUIET);
    return lines.computeIfAbsent(lines.size() < MAX_KEYS ? key : OTHERS, any -> new Series());
  }
}

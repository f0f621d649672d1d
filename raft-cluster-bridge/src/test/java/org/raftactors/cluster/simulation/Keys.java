package org.raftactors.cluster.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.PositionRange;
import org.raftactors.core.reshape.Span;

/**
 * The application's state in one partition: a counter for each key that it owns. A key is its own
 * position. Immutable.
 */
record Keys(Map<Long, Long> counts) {

  /** All keys, evenly spread, in the order of the key space. */
  static final List<Long> ALL = LongStream.range(0, 32).map(each -> each << 59).boxed().toList();

  static final Keys EMPTY = new Keys(Map.of());

  /** Stands for the key in a write to a partition that has none. */
  static final long NONE = 1;

  static List<Long> of(MappedPartition partition) {
    return partition
        .range()
        .map(range -> ALL.stream().filter(range::contains).toList())
        .orElse(List.of());
  }

  static PositionRange range(Span span) {
    return new PositionRange(span.first(), span.last());
  }

  long count(long key) {
    return counts.getOrDefault(key, 0L);
  }

  Keys incremented(long key) {
    return plus(new Keys(Map.of(key, count(key) + 1)));
  }

  Keys within(Span span) {
    Map<Long, Long> part = new HashMap<>(counts);
    part.keySet().removeIf(key -> !range(span).contains(key));
    return new Keys(part);
  }

  Keys plus(Keys other) {
    Map<Long, Long> both = new HashMap<>(counts);
    both.putAll(other.counts);
    return new Keys(both);
  }
}

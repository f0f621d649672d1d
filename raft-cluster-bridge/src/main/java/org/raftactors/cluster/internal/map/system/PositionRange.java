package org.raftactors.cluster.internal.map.system;

import org.raftactors.internal.support.util.KeySpace;

/**
 * Neighbouring positions of the {@link KeySpace}, both ends included.
 *
 * @param first an unsigned number
 * @param last an unsigned number, not below the first
 */
public record PositionRange(long first, long last) {

  /** Refuses an empty range. */
  public PositionRange {
    if (Long.compareUnsigned(first, last) > 0) {
      throw new IllegalArgumentException(
          "a range must not end at %016x, before its first position %016x".formatted(last, first));
    }
  }

  /** Returns whether a position lies in the range. */
  public boolean contains(long position) {
    return Long.compareUnsigned(first, position) <= 0 && Long.compareUnsigned(position, last) <= 0;
  }

  /** Returns the first position of the upper half; the only position of a range that has one. */
  public long middle() {
    return first == last ? first : first + ((last - first) >>> 1) + 1;
  }

  /** Returns the positions of this range that lie below an upper part of it. */
  PositionRange below(PositionRange upper) {
    return new PositionRange(first, upper.first - 1);
  }

  /** Returns whether one range begins just behind the other. The key space does not wrap around. */
  public boolean adjoins(PositionRange other) {
    return precedes(other) || other.precedes(this);
  }

  private boolean precedes(PositionRange other) {
    return other.first != 0 && last + 1 == other.first;
  }

  /**
   * Returns the positions of this range and a neighbour.
   *
   * @throws IllegalArgumentException if the ranges do not adjoin
   */
  public PositionRange union(PositionRange other) {
    if (!adjoins(other)) {
      throw new IllegalArgumentException(this + " and " + other + " are no neighbours");
    }
    return precedes(other)
        ? new PositionRange(first, other.last)
        : new PositionRange(other.first, last);
  }

  @Override
  public String toString() {
    return "%016x-%016x".formatted(first, last);
  }
}

package org.raftactors.internal.core.reshape;

/**
 * A range of key positions as the log states it. It names its key space, so an entry can be applied
 * without the map of the cluster.
 *
 * @param keySpace number of partitions that the cluster was created with
 * @param first lowest position, unsigned
 * @param last highest position, unsigned and included
 */
public record Span(int keySpace, long first, long last) {

  /**
   * Refuses an empty range.
   *
   * @param keySpace at least 1
   * @param first lowest position
   * @param last not below the first
   */
  public Span {
    if (keySpace < 1) {
      throw new IllegalArgumentException("keySpace = " + keySpace + ": must be at least 1");
    }
    if (Long.compareUnsigned(first, last) > 0) {
      throw new IllegalArgumentException(
          "range " + text(first, last) + " must not end before it begins");
    }
  }

  /**
   * Tells whether another range begins right behind this one, or ends right before it.
   *
   * @param other any range
   * @return false also for one of another key space
   */
  public boolean adjoins(Span other) {
    return keySpace == other.keySpace && (precedes(other) || other.precedes(this));
  }

  private boolean precedes(Span other) {
    return other.first != 0 && last + 1 == other.first;
  }

  /**
   * Joins two ranges.
   *
   * @param other adjoins this one
   * @return the positions of both
   */
  public Span union(Span other) {
    if (!adjoins(other)) {
      throw new IllegalArgumentException("range " + other + " must adjoin " + this);
    }
    return precedes(other)
        ? new Span(keySpace, first, other.last)
        : new Span(keySpace, other.first, last);
  }

  @Override
  public String toString() {
    return text(first, last);
  }

  private static String text(long first, long last) {
    return "%016x..%016x".formatted(first, last);
  }
}

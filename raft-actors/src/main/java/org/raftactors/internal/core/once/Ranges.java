package org.raftactors.internal.core.once;

import java.util.Arrays;

/**
 * An immutable set of positive numbers that grows at its upper end; neighbours are one range.
 *
 * <p>A set shares its array with those made from it, which write only behind what it reads. So
 * {@link #plus} takes constant time, and must be called on the newest set alone.
 */
final class Ranges {
  static final Ranges EMPTY = new Ranges(new long[0], 0, 0);

  /** First and last number of each range. The end of the last range is {@link #highest}. */
  private final long[] bounds;

  private final int count;
  private final long highest;

  private Ranges(long[] bounds, int count, long highest) {
    this.bounds = bounds;
    this.count = count;
    this.highest = highest;
  }

  int count() {
    return count;
  }

  long highest() {
    return highest;
  }

  long first(int range) {
    return bounds[2 * range];
  }

  long last(int range) {
    return range == count - 1 ? highest : bounds[2 * range + 1];
  }

  boolean contains(long number) {
    if (count == 0 || number > highest) {
      return false;
    }
    int found = Arrays.binarySearch(bounds, 0, 2 * count - 1, number);
    return found >= 0 || (-found - 1) % 2 == 1;
  }

  Ranges plus(long first, long last) {
    if (first <= highest || last < first) {
      throw new IllegalArgumentException(first + " to " + last + " is no range above " + highest);
    }
    if (count > 0 && first == highest + 1) {
      return new Ranges(bounds, count, last);
    }
    long[] target = 2 * count < bounds.length ? bounds : Arrays.copyOf(bounds, 4 * count + 1);
    if (count > 0) {
      target[2 * count - 1] = highest;
    }
    target[2 * count] = first;
    return new Ranges(target, count + 1, last);
  }

  Ranges above(long floor) {
    if (floor >= highest || count == 0) {
      return EMPTY;
    }
    if (floor < first(0)) {
      return this;
    }
    int dropped = 0;
    while (last(dropped) <= floor) {
      dropped++;
    }
    long[] rest = Arrays.copyOfRange(bounds, 2 * dropped, 2 * count - 1);
    rest[0] = Math.max(rest[0], floor + 1);
    return new Ranges(rest, count - dropped, highest);
  }
}

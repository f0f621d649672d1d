package org.raftactors.state.internal.rows;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Tells in which space a replica keeps the rows of each position. A split or a merge changes this
 * table instead of copying rows. The table covers all positions, also those that the partition does
 * not own and that therefore have no rows.
 *
 * @param extents ordered by their positions, without gaps
 */
record Spaces(List<Extent> extents) {

  Spaces {
    extents = List.copyOf(extents);
  }

  /** Puts all positions into one space. */
  static Spaces of(long space) {
    return new Spaces(List.of(new Extent(space, 0, -1)));
  }

  long spaceOf(long position) {
    int low = 0;
    int high = extents.size() - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Long.compareUnsigned(extents.get(middle).last(), position) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return extents.get(low).space();
  }

  /** Gives the parts of the extents that lie within two positions, which are included. */
  List<Extent> within(long first, long last) {
    List<Extent> parts = new ArrayList<>();
    for (Extent extent : extents) {
      long from = Long.compareUnsigned(extent.first(), first) > 0 ? extent.first() : first;
      long to = Long.compareUnsigned(extent.last(), last) < 0 ? extent.last() : last;
      if (Long.compareUnsigned(from, to) <= 0) {
        parts.add(new Extent(extent.space(), from, to));
      }
    }
    return parts;
  }

  /** Gives the parts of the extents that {@link #within} leaves out. */
  List<Extent> outside(long first, long last) {
    List<Extent> parts = new ArrayList<>();
    if (first != 0) {
      parts.addAll(within(0, first - 1));
    }
    if (last != -1) {
      parts.addAll(within(last + 1, -1));
    }
    return parts;
  }

  /** Takes the spaces of the positions from {@code first} to {@code last} from another table. */
  Spaces with(long first, long last, Spaces other) {
    List<Extent> joined = outside(first, last);
    joined.addAll(other.within(first, last));
    joined.sort(Comparator.comparing(Extent::first, Long::compareUnsigned));
    return new Spaces(joined);
  }
}

package org.raftactors.state.internal.rows;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.step.StepBound;

/**
 * Remembers, for a whole node, ranges in which scans have found many deleted rows and no living
 * row. Locks, queues and retention would otherwise pass over all their deleted rows each time,
 * until RocksDB compacts them. Forgetting a range costs only time, but a range must be cut by every
 * row that is written into it. Nothing is durable. An {@link Overlay} has its own instance for the
 * rows that it has deleted.
 */
final class EmptyRanges {

  /** Passing over fewer deleted rows costs about as much as skipping them with a new cursor. */
  static final StepBound LEAST_DELETIONS =
      new StepBound("deleted rows that make an empty range", 32, 2);

  /** Longer addresses are rounded inward, so that no range takes much of the memory. */
  static final int LONGEST_ADDRESS = 256 << 10;

  private static final int MOST_RANGES = 8192;
  private static final int MOST_BYTES = 5 << 20;

  /**
   * A range without rows.
   *
   * @param end exclusive
   * @param deletions estimates the deleted rows that a cursor would pass over
   * @param lowest true if no row has been written between this piece and the start of the noted
   *     range
   * @param highest the same for the end of the noted range
   */
  @SuppressWarnings("ArrayRecordComponent") // never changed or compared
  record Range(byte[] start, byte[] end, long deletions, boolean lowest, boolean highest) {
    Range(byte[] start, byte[] end, long deletions) {
      this(start, end, deletions, true, true);
    }

    /** The share of the memory that the range counts for. */
    int bytes() {
      return Math.max(MOST_BYTES / MOST_RANGES, start.length + end.length);
    }
  }

  /** The ranges by their starts. They do not overlap. */
  private final NavigableMap<byte[], Range> ranges = new TreeMap<>(Arrays::compareUnsigned);

  private long bytes;

  /** Lets the scans and batches of a node without such ranges pass without the lock. */
  private volatile boolean used;

  /** Finds the first range that a scan between two addresses meets. */
  @Nullable Range first(byte[] start, byte[] end, boolean descending) {
    if (!used) {
      return null;
    }
    Map.Entry<byte[], Range> found;
    synchronized (this) {
      found = descending ? ranges.lowerEntry(end) : ranges.floorEntry(start);
      if (!descending && !overlaps(found, start, end)) {
        found = ranges.higherEntry(start);
      }
    }
    return found != null && overlaps(found, start, end) ? found.getValue() : null;
  }

  private static boolean overlaps(
      Map.@Nullable Entry<byte[], Range> range, byte[] start, byte[] end) {
    return range != null
        && Layout.isBefore(start, range.getValue().end)
        && Layout.isBefore(range.getKey(), end);
  }

  /** Notes a range without rows, which nobody else may have written to since it was scanned. */
  synchronized void add(byte[] start, byte[] end, long deletions) {
    Range joined = new Range(start, end, deletions);
    for (Range old = first(start, end, false); old != null; old = first(start, end, false)) {
      remove(old);
      joined =
          new Range(
              Layout.isBefore(old.start, joined.start) ? old.start : joined.start,
              Layout.isBefore(joined.end, old.end) ? old.end : joined.end,
              joined.deletions + old.deletions);
    }
    keep(joined.start, joined.end, joined.deletions, true, true);
  }

  /** Follows a write of rows. */
  void written(List<byte[]> rows) {
    if (used) {
      synchronized (this) {
        cutAll(rows);
        used = !ranges.isEmpty();
      }
    }
  }

  /** Most writes have their rows in order, and most rows lie before the next range. */
  private void cutAll(List<byte[]> rows) {
    byte[] searched = null;
    byte[] nextStart = null;
    for (byte[] row : rows) {
      if (searched == null
          || Layout.isBefore(row, searched)
          || (nextStart != null && !Layout.isBefore(row, nextStart))) {
        cut(row);
        searched = row;
        nextStart = ranges.higherKey(row);
      }
    }
  }

  /** Forgets the ranges of an extent that nobody will read again. */
  synchronized void forget(Extent extent) {
    List.copyOf(ranges.subMap(extent.start(), extent.end()).values()).forEach(this::remove);
  }

  /**
   * Halving the estimate makes the inner pieces of a range vanish when it fills with rows. The two
   * outer pieces stay, because rows that are written in order leave all deleted rows in one of
   * them.
   */
  private void cut(byte[] row) {
    Map.Entry<byte[], Range> around = ranges.floorEntry(row);
    if (around != null && Layout.isBefore(row, around.getValue().end)) {
      Range range = around.getValue();
      remove(range);
      keep(range.start, row, range.deletions / 2, range.lowest, false);
      keep(
          Layout.after(row),
          range.end,
          range.deletions - range.deletions / 2,
          false,
          range.highest);
    }
  }

  /** Keeps the part of a range that short addresses can describe, if the range is worth it. */
  private void keep(byte[] start, byte[] end, long deletions, boolean lowest, boolean highest) {
    byte[] from = start.length > LONGEST_ADDRESS ? roundUp(start) : start;
    byte[] to = end.length > LONGEST_ADDRESS ? Arrays.copyOf(end, LONGEST_ADDRESS) : end;
    if ((deletions < LEAST_DELETIONS.get() / 2 && !lowest && !highest)
        || !Layout.isBefore(from, to)) {
      return;
    }
    if (bytes >= MOST_BYTES) {
      forgetCheapHalf();
    }
    Range range =
        new Range(from, to, Math.max(deletions, LEAST_DELETIONS.get() / 2), lowest, highest);
    ranges.put(from, range);
    bytes += range.bytes();
    used = true;
  }

  private void forgetCheapHalf() {
    List<Range> all = new ArrayList<>(ranges.values());
    all.sort(Comparator.comparingDouble(range -> (double) range.deletions / range.bytes()));
    for (int i = 0; bytes > MOST_BYTES / 2; i++) {
      remove(all.get(i));
    }
  }

  private void remove(Range range) {
    ranges.remove(range.start);
    bytes -= range.bytes();
  }

  private static byte[] roundUp(byte[] address) {
    int length = LONGEST_ADDRESS;
    while (address[length - 1] == -1) { // ends at the first byte, which is never 0xff
      length--;
    }
    byte[] higher = Arrays.copyOf(address, length);
    higher[length - 1]++;
    return higher;
  }
}

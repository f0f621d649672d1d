package org.raftactors.state.rows;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Remembers, for a whole node, ranges that commands have deleted and not written to since. A queue
 * that always deletes from its first name would otherwise search all its deleted rows each time.
 * Forgetting a range costs only time, but a range must be cut short by every row written into it.
 */
final class EmptyRanges {

  private static final int MOST_RANGES = 4096;
  private static final int LONGEST_ADDRESS = 256;

  /** The end of each range by its start. The ranges do not overlap. */
  private final NavigableMap<byte[], byte[]> ranges = new TreeMap<>(Arrays::compareUnsigned);

  /** Lets the batches of a node without such ranges pass without the lock. */
  private volatile boolean used;

  /** Gives the lowest address, not before the given address, that may have a row. */
  synchronized byte[] skip(byte[] address) {
    Map.Entry<byte[], byte[]> range = ranges.floorEntry(address);
    return range != null && Layout.isBefore(address, range.getValue()) ? range.getValue() : address;
  }

  /** Follows a write that has deleted ranges, and then written rows. */
  void written(List<Map.Entry<byte[], byte[]>> deleted, List<byte[]> rows) {
    if (used || !deleted.isEmpty()) {
      synchronized (this) {
        used = true;
        deleted.forEach(range -> add(range.getKey(), range.getValue()));
        rows.forEach(this::cut);
      }
    }
  }

  private void add(byte[] start, byte[] end) {
    if (start.length <= LONGEST_ADDRESS && end.length <= LONGEST_ADDRESS) {
      if (ranges.size() >= MOST_RANGES) {
        ranges.clear();
      }
      cut(start);
      ranges.subMap(start, end).clear();
      ranges.put(start, end);
    }
  }

  private void cut(byte[] address) {
    Map.Entry<byte[], byte[]> range = ranges.floorEntry(address);
    if (range != null && Layout.isBefore(address, range.getValue())) {
      if (address.length <= LONGEST_ADDRESS) {
        ranges.put(range.getKey(), address);
      } else {
        ranges.remove(range.getKey());
      }
    }
  }
}

package org.raftactors.state.internal.rows;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.state.internal.rows.Overlay.Change;

/**
 * The newest change of each row of an {@link Overlay}. Most rows are only read and written by their
 * address, and a search in a tree would miss the processor's cache at each level. So the rows are
 * in a hash table, and enter a tree only when a scan visits their {@link Section}.
 *
 * <p>Several threads may read at once, as long as none changes a row.
 */
final class ChangedRows {

  /** It is comparable, so that the table stays quick if callers choose colliding addresses. */
  private static final class Row implements Comparable<Row> {
    final byte[] address;
    final int hash;

    /** Null once the row has been removed. */
    @Nullable Change change;

    Row(byte[] address, @Nullable Change change) {
      this.address = address;
      this.hash = Arrays.hashCode(address);
      this.change = change;
    }

    @Override
    public int compareTo(Row other) {
      return Layout.compare(address, other.address);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Row row && Arrays.equals(address, row.address);
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }

  private final Map<Row, Row> all = new HashMap<>();
  private final NavigableMap<byte[], Row> sorted = new TreeMap<>(Layout::compare);

  /** The rows that are not in the tree, by the number of their section. Some may be removed. */
  private final List<List<Row>> unsorted = new ArrayList<>();

  boolean isEmpty() {
    return all.isEmpty();
  }

  @Nullable Change get(byte[] address) {
    Row row = all.isEmpty() ? null : all.get(new Row(address, null));
    return row == null ? null : row.change;
  }

  /** Removes the row if the change is null. Returns the change that the row had. */
  @Nullable Change set(byte[] address, @Nullable Change change) {
    Row given = new Row(address, change);
    Row row = change == null ? all.remove(given) : all.putIfAbsent(given, given);
    if (change == null) {
      sorted.remove(address);
    } else if (row == null) {
      while (unsorted.size() <= sectionOf(address)) {
        unsorted.add(new ArrayList<>());
      }
      unsorted.get(sectionOf(address)).add(given);
    }
    if (row == null) {
      return null;
    }
    Change earlier = row.change;
    row.change = change;
    return earlier;
  }

  /** Implements {@link Overlay#next}. */
  synchronized Map.@Nullable Entry<byte[], Change> next(
      byte[] from, boolean included, byte[] limit, boolean descending) {
    sort(descending ? limit : from, descending ? from : limit);
    Map.Entry<byte[], Row> next;
    if (descending) {
      next = included ? sorted.floorEntry(from) : sorted.lowerEntry(from);
    } else {
      next = included ? sorted.ceilingEntry(from) : sorted.higherEntry(from);
    }
    return next == null
        ? null
        : Map.entry(next.getKey(), Objects.requireNonNull(next.getValue().change));
  }

  /** Lists the addresses in a range, whose end is exclusive. */
  synchronized List<byte[]> within(byte[] start, byte[] end) {
    sort(start, end);
    return List.copyOf(sorted.subMap(start, end).keySet());
  }

  private void sort(byte[] start, byte[] end) {
    for (int i = sectionOf(start); i <= sectionOf(end) && i < unsorted.size(); i++) {
      for (Row row : unsorted.get(i)) {
        if (row.change != null) {
          sorted.put(row.address, row);
        }
      }
      unsorted.get(i).clear();
    }
  }

  /** Visits the rows in the order of their addresses, in which RocksDB takes them fastest. */
  synchronized void forEach(BiConsumer<byte[], Change> visitor) {
    List<Row> rows = new ArrayList<>(all.size());
    rows.addAll(sorted.values());
    unsorted.forEach(section -> addByPosition(section, rows));
    rows.sort(null);
    for (Row row : rows) {
      if (row.change != null) {
        visitor.accept(row.address, row.change);
      }
    }
  }

  /** Sorts numbers instead of rows, which is quicker, and leaves little to the exact sort. */
  private static void addByPosition(List<Row> rows, List<Row> target) {
    long[] places = new long[rows.size()];
    Arrays.setAll(
        places,
        i ->
            ((Layout.positionOf(rows.get(i).address) ^ Long.MIN_VALUE) & (-1L << Integer.SIZE))
                | i);
    Arrays.sort(places);
    for (long place : places) {
      target.add(rows.get((int) place));
    }
  }

  private static int sectionOf(byte[] address) {
    return Byte.toUnsignedInt(address[1]) >>> 4;
  }
}

package org.raftactors.persistence.rocksdb.internal.format;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.internal.format.Rows.Family;
import org.rocksdb.RocksDBException;

/**
 * Keeps changes in memory, on top of rows that must not be written. A store that is only read puts
 * the changes of its last frames here. One thread uses it.
 */
public final class OverlayRows implements Rows {

  private static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;

  /** The rows that were written, and the disjoint ranges in which the base's rows are deleted. */
  private record Layer(NavigableMap<byte[], byte[]> rows, NavigableMap<byte[], byte[]> deleted) {

    boolean hides(byte[] key) {
      Map.Entry<byte[], byte[]> range = deleted.floorEntry(key);
      return rows.containsKey(key) || (range != null && ORDER.compare(key, range.getValue()) < 0);
    }

    void delete(byte[] from, byte[] until) {
      rows.subMap(from, until).clear();
      byte[] first = from;
      byte[] end = until;
      for (var met = deleted.floorEntry(until);
          met != null && ORDER.compare(met.getValue(), from) >= 0;
          met = deleted.floorEntry(until)) {
        first = ORDER.compare(met.getKey(), first) < 0 ? met.getKey() : first;
        end = ORDER.compare(met.getValue(), end) > 0 ? met.getValue() : end;
        deleted.remove(met.getKey());
      }
      deleted.put(first, end);
    }
  }

  private final Rows base;
  private final Map<Family, Layer> layers = new EnumMap<>(Family.class);

  public OverlayRows(Rows base) {
    this.base = base;
  }

  private Layer layer(Family family) {
    return layers.computeIfAbsent(
        family, none -> new Layer(new TreeMap<>(ORDER), new TreeMap<>(ORDER)));
  }

  @Override
  public byte @Nullable [] get(Family family, byte[] key) throws RocksDBException {
    Layer layer = layer(family);
    return layer.hides(key) ? layer.rows().get(key) : base.get(family, key);
  }

  @Override
  public void scan(
      Family family,
      byte[] from,
      byte[] until,
      boolean descending,
      long readAhead,
      RangeReader.Visitor visitor)
      throws RocksDBException, DamagedRecordException {
    Layer layer = layer(family);
    NavigableMap<byte[], byte[]> range = layer.rows().subMap(from, true, until, false);
    var own = new ArrayDeque<>((descending ? range.descendingMap() : range).entrySet());
    Comparator<byte[]> order = descending ? ORDER.reversed() : ORDER;
    boolean[] more = {true};
    base.scan(
        family,
        from,
        until,
        descending,
        readAhead,
        cursor -> {
          byte[] key = cursor.key();
          while (more[0] && !own.isEmpty() && order.compare(own.getFirst().getKey(), key) <= 0) {
            more[0] = visit(own.remove(), visitor);
          }
          more[0] = more[0] && (layer.hides(key) || visitor.visit(cursor));
          return more[0];
        });
    while (more[0] && !own.isEmpty()) {
      more[0] = visit(own.remove(), visitor);
    }
  }

  private static boolean visit(Map.Entry<byte[], byte[]> row, RangeReader.Visitor visitor)
      throws DamagedRecordException {
    return visitor.visit(new RangeReader.Row(row.getKey(), row.getValue()));
  }

  @Override
  public void write(List<Change> changes) {
    for (Change change : changes) {
      // The index hides deleted events, so their many keys need no memory here.
      if (change.family() != Family.JOURNAL) {
        Layer layer = layer(change.family());
        switch (change.kind()) {
          case DELETE -> layer.delete(change.key(), StoreKeys.successor(change.key()));
          case DELETE_RANGE -> layer.delete(change.key(), change.value());
          default -> layer.rows().put(change.key(), change.value());
        }
      }
    }
  }

  @Override
  public void flush() {
    throw new IllegalStateException("The database is only read.");
  }
}

package org.raftactors.persistence.rocksdb.internal.segments;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.internal.format.Change;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.format.RangeReader;
import org.raftactors.persistence.rocksdb.internal.format.Rows;
import org.raftactors.persistence.rocksdb.internal.format.Rows.Family;

/**
 * RocksDB without its log: a crash keeps what was flushed, and any beginning of the later writes.
 */
final class ModelRows implements Rows {

  /** Is told after each write and flush, and after each get from the index. */
  Consumer<String> observer = operation -> {};

  private final Map<Family, NavigableMap<byte[], byte[]>> current = new EnumMap<>(Family.class);
  private Map<Family, NavigableMap<byte[], byte[]>> flushed = Map.of();
  private final List<List<Change>> unflushed = new ArrayList<>();

  int unflushedWrites() {
    return unflushed.size();
  }

  /** Returns the rows after a crash before which RocksDB has flushed so many writes by itself. */
  ModelRows afterCrash(int writes) {
    ModelRows after = new ModelRows();
    flushed.forEach((family, rows) -> after.current.put(family, new TreeMap<>(rows)));
    unflushed.subList(0, writes).forEach(after::write);
    after.flush();
    return after;
  }

  private NavigableMap<byte[], byte[]> rows(Family family) {
    return current.computeIfAbsent(family, none -> new TreeMap<>(Arrays::compareUnsigned));
  }

  @Override
  public byte @Nullable [] get(Family family, byte[] key) {
    byte[] value = rows(family).get(key);
    if (family == Family.INDEX) {
      observer.accept("getting");
    }
    return value;
  }

  @Override
  public void scan(
      Family family,
      byte[] from,
      byte[] until,
      boolean descending,
      long readAhead,
      RangeReader.Visitor visitor)
      throws DamagedRecordException {
    NavigableMap<byte[], byte[]> range =
        new TreeMap<>(rows(family).subMap(from, true, until, false));
    for (Map.Entry<byte[], byte[]> row : (descending ? range.descendingMap() : range).entrySet()) {
      if (!visitor.visit(new RangeReader.Row(row.getKey(), row.getValue()))) {
        return;
      }
    }
  }

  @Override
  public void write(List<Change> changes) {
    for (Change change : changes) {
      NavigableMap<byte[], byte[]> rows = rows(change.family());
      switch (change.kind()) {
        case EVENT, PUT -> rows.put(change.key(), change.value());
        case DELETE -> rows.remove(change.key());
        case DELETE_RANGE -> rows.subMap(change.key(), change.value()).clear();
        default -> {}
      }
    }
    unflushed.add(List.copyOf(changes));
    observer.accept("writing rows");
  }

  @Override
  public void flush() {
    flushed = new EnumMap<>(Family.class);
    current.forEach((family, rows) -> flushed.put(family, new TreeMap<>(rows)));
    unflushed.clear();
    observer.accept("flushing");
  }
}

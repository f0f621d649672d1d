package org.raftactors.journal.internal.reading;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.raftactors.Codec;
import org.raftactors.journal.internal.connection.JournalCluster.Owner;
import org.raftactors.state.DiskState;
import org.raftactors.state.Row;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;

/** One state of a partition, in memory. A copy shares the rows of a key until it writes them. */
final class ModelState implements DiskState {

  private static final NavigableMap<byte[], byte[]> NO_ROWS =
      new TreeMap<>(Arrays::compareUnsigned);

  long generation = 1;
  boolean isSealed;
  int from;
  int to;
  private long clock;
  private final Map<Integer, NavigableMap<byte[], byte[]>> slices = new HashMap<>();

  ModelState copy() {
    ModelState copy = new ModelState();
    copy.generation = generation;
    copy.isSealed = isSealed;
    copy.from = from;
    copy.to = to;
    copy.clock = clock;
    copy.slices.putAll(slices);
    copy.slices.keySet().removeIf(slice -> slice < from || slice >= to);
    return copy;
  }

  void absorb(ModelState source) {
    generation = Math.max(generation, source.generation) + 1;
    from = Math.min(from, source.from);
    to = Math.max(to, source.to);
    clock = Math.max(clock, source.clock);
    slices.putAll(source.copy().slices);
  }

  boolean serves(Owner owner) {
    return generation == owner.generation() && !isSealed;
  }

  @Override
  public Rows of(String key) {
    if (!owns(key)) {
      throw new AssertionError("the partition does not own the key " + key);
    }
    return new SliceRows(sliceOf(key));
  }

  @Override
  public boolean owns(String key) {
    int slice = sliceOf(key);
    return from <= slice && slice < to;
  }

  private static int sliceOf(String key) {
    return Integer.parseInt(key, 0, key.indexOf('/'), 10);
  }

  @Override
  public List<String> keys(int limit) {
    throw new UnsupportedOperationException("the journal lists no keys");
  }

  @Override
  public List<String> keysAfter(String key, int limit) {
    return keys(limit);
  }

  @Override
  public long clock() {
    return clock;
  }

  @Override
  public void raiseClock(long value) {
    clock = Math.max(clock, value);
  }

  private final class SliceRows implements Rows {
    private final int slice;
    private boolean isOwnCopy;

    SliceRows(int slice) {
      this.slice = slice;
    }

    private NavigableMap<byte[], byte[]> rows() {
      return slices.getOrDefault(slice, NO_ROWS);
    }

    private NavigableMap<byte[], byte[]> writable() {
      if (!isOwnCopy) {
        slices.put(slice, new TreeMap<>(rows()));
        isOwnCopy = true;
      }
      return rows();
    }

    @Override
    public <T> Optional<T> get(byte[] name, Codec<T> codec) {
      return Optional.ofNullable(rows().get(name))
          .map(bytes -> codec.decode(bytes, 0, bytes.length));
    }

    @Override
    public <T> void put(byte[] name, Codec<T> codec, T value) {
      writable().put(name, codec.encode(value));
    }

    @Override
    public void delete(byte[] name) {
      writable().remove(name);
    }

    @Override
    public void deleteRange(RowRange range) {
      scan(range, Integer.MAX_VALUE).forEach(row -> delete(row.nameBytes()));
    }

    @Override
    public void scan(RowRange range, Predicate<Row> visitor) {
      byte[] start = range.start();
      byte[] end = range.end().orElseThrow();
      if (Arrays.compareUnsigned(start, end) < 0) {
        var part = rows().subMap(start, true, end, false);
        for (var entry :
            new TreeMap<>(range.isDescending() ? part.descendingMap() : part).entrySet()) {
          if (!visitor.test(new Found(entry))) {
            return;
          }
        }
      }
    }
  }

  private static final class Found implements Row {
    private final byte[] name;
    private final byte[] value;

    Found(Map.Entry<byte[], byte[]> entry) {
      name = entry.getKey();
      value = entry.getValue();
    }

    @Override
    public byte[] nameBytes() {
      return name.clone();
    }

    @Override
    public <T> T value(Codec<T> codec) {
      return codec.decode(value, 0, value.length);
    }

    @Override
    public int valueSize() {
      return value.length;
    }
  }
}

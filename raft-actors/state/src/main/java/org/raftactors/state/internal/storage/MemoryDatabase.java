package org.raftactors.state.internal.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.StorageFailure;

/**
 * One opening of a sorted map on a {@link MemoryDisk}, which stands in for RocksDB in simulations.
 * A use that would crash the process in RocksDB, such as a read after the close, throws an {@link
 * IllegalStateException} here.
 */
public final class MemoryDatabase implements Database {

  private final MemoryDisk disk;
  private final List<Map.Entry<byte[], byte[]>> reclaimed = new ArrayList<>();
  private Version current;
  private int openHandles;
  private boolean closed;
  private @Nullable StorageFailure writeFailure;

  /** Entries that are copied before a change if a view or a cursor still reads them. */
  private static final class Version {
    final NavigableMap<byte[], byte[]> entries;
    int readers;

    Version(NavigableMap<byte[], byte[]> entries) {
      this.entries = entries;
    }
  }

  MemoryDatabase(MemoryDisk disk, NavigableMap<byte[], byte[]> entries) {
    this.disk = disk;
    this.current = new Version(entries);
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    synchronized (disk) {
      return read(current, key);
    }
  }

  @Override
  public Cursor cursor(byte[] start, byte[] end, boolean descending) {
    synchronized (disk) {
      return new MemoryCursor(current, start, end, descending);
    }
  }

  @Override
  public void verify(byte[] key, byte @Nullable [] cached) {
    if (!Arrays.equals(cached, get(key))) {
      throw new AssertionError("A stale row was assumed at " + Arrays.toString(key));
    }
  }

  @Override
  public Batch batch() {
    synchronized (disk) {
      return new MemoryBatch();
    }
  }

  @Override
  public boolean hasRoomForOptional(int changes, int bytesOfEach) {
    return !disk.lacksRoom();
  }

  @Override
  public View view() {
    synchronized (disk) {
      return new MemoryView(current);
    }
  }

  @Override
  public Load load() {
    synchronized (disk) {
      return new MemoryLoad();
    }
  }

  @Override
  public void flush() {
    synchronized (disk) {
      requireWritable(disk.unflushed() > 0);
      disk.flush();
    }
  }

  @Override
  public long approximateBytes(byte[] start, byte[] end) {
    synchronized (disk) {
      return range(current.entries, start, end).entrySet().stream()
          .mapToLong(entry -> (long) entry.getKey().length + entry.getValue().length)
          .sum();
    }
  }

  /** RocksDB drops the files of the range at some later time, so it must stay empty for good. */
  @Override
  public void reclaim(byte[] start, byte[] end) {
    synchronized (disk) {
      reclaimed.add(Map.entry(start, end));
      requireReclaimedEmpty();
    }
  }

  private void requireReclaimedEmpty() {
    for (Map.Entry<byte[], byte[]> each : reclaimed) {
      if (!range(current.entries, each.getKey(), each.getValue()).isEmpty()) {
        throw new IllegalStateException("A range whose space is given back has entries");
      }
    }
  }

  @Override
  public void close() {
    synchronized (disk) {
      closed = true;
      if (disk.isOpenedBy(this)) {
        disk.crash();
        if (openHandles > 0) {
          throw new IllegalStateException(
              "The database was closed before " + openHandles + " batches, views or cursors");
        }
      }
    }
  }

  @Override
  public void revoke() {
    synchronized (disk) {
      if (disk.isOpenedBy(this)) {
        disk.crash();
      }
    }
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("The database is closed");
    }
    if (!disk.isOpenedBy(this)) {
      throw new StorageFailure("The process of the simulated state store has crashed");
    }
  }

  private void requireWritable(boolean writesFile) {
    requireOpen();
    if (writeFailure != null) {
      throw new StorageFailure("The state store accepts no writes after a failure", writeFailure);
    }
    if (writesFile) {
      disk.admitFile();
    }
    try {
      disk.beforeWrite(writesFile);
    } catch (StorageFailure e) {
      writeFailure = e;
      throw e;
    }
  }

  private byte @Nullable [] read(Version version, byte[] key) {
    requireOpen();
    disk.beforeRead();
    byte[] value = version.entries.get(key);
    return value == null ? null : value.clone();
  }

  private void change(List<Consumer<NavigableMap<byte[], byte[]>>> steps, boolean loaded) {
    requireWritable(loaded);
    if (current.readers > 0) {
      current = new Version(new TreeMap<>(current.entries));
    }
    var all = List.copyOf(steps);
    var change = new MemoryDisk.Change(map -> all.forEach(step -> step.accept(map)), loaded);
    change.effect().accept(current.entries);
    disk.add(change);
    requireReclaimedEmpty();
  }

  private static NavigableMap<byte[], byte[]> range(
      NavigableMap<byte[], byte[]> entries, byte[] start, byte[] end) {
    return Arrays.compareUnsigned(start, end) < 0
        ? entries.subMap(start, true, end, false)
        : Collections.emptyNavigableMap();
  }

  /** Stands for an object of RocksDB, which must be closed before the database. */
  private class Handle implements AutoCloseable {
    private final @Nullable Version pinned;
    private boolean released;

    Handle(@Nullable Version pinned) {
      requireOpen();
      this.pinned = pinned;
      openHandles++;
      if (pinned != null) {
        pinned.readers++;
      }
    }

    final void requireHeld() {
      if (released) {
        throw new IllegalStateException("A batch, view, load or cursor is used after its close");
      }
    }

    @Override
    public final void close() {
      synchronized (disk) {
        if (!released) {
          released = true;
          openHandles--;
          if (pinned != null) {
            pinned.readers--;
          }
        }
      }
    }
  }

  private final class MemoryCursor extends Handle implements Cursor {
    private final Iterator<Map.Entry<byte[], byte[]>> rest;
    private Map.@Nullable Entry<byte[], byte[]> entry;

    MemoryCursor(Version version, byte[] start, byte[] end, boolean descending) {
      super(version);
      NavigableMap<byte[], byte[]> range = range(version.entries, start, end);
      rest = (descending ? range.descendingMap() : range).entrySet().iterator();
    }

    @Override
    public boolean next() {
      synchronized (disk) {
        requireHeld();
        requireOpen();
        disk.beforeRead();
        entry = rest.hasNext() ? rest.next() : null;
        return entry != null;
      }
    }

    @Override
    public byte[] key() {
      return Objects.requireNonNull(entry, "The cursor is at no entry").getKey().clone();
    }

    @Override
    public byte[] value() {
      return Objects.requireNonNull(entry, "The cursor is at no entry").getValue().clone();
    }
  }

  private final class MemoryView extends Handle implements View {
    private final Version version;

    MemoryView(Version version) {
      super(version);
      this.version = version;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
      synchronized (disk) {
        requireHeld();
        return read(version, key);
      }
    }

    @Override
    public Cursor cursor(byte[] start, byte[] end, boolean descending) {
      synchronized (disk) {
        requireHeld();
        return new MemoryCursor(version, start, end, descending);
      }
    }
  }

  private final class MemoryBatch extends Handle implements Batch {
    private final List<Consumer<NavigableMap<byte[], byte[]>>> steps = new ArrayList<>();
    private long bytes;
    private boolean written;

    MemoryBatch() {
      super(null);
    }

    @Override
    public void put(byte[] key, byte[] value) {
      bytes += key.length + value.length;
      steps.add(map -> map.put(key, value));
    }

    @Override
    public void delete(byte[] key) {
      bytes += key.length;
      steps.add(map -> map.remove(key));
    }

    @Override
    public void deleteRange(byte[] start, byte[] end) {
      if (Arrays.compareUnsigned(start, end) < 0) {
        steps.add(map -> map.subMap(start, end).clear());
      }
    }

    @Override
    public void write() {
      synchronized (disk) {
        requireHeld();
        if (written) {
          throw new IllegalStateException("The batch has been written already");
        }
        written = true;
        disk.beforeBatch(bytes);
        change(steps, false);
      }
    }
  }

  /** Adds its entries in parts of random sizes, as RocksDB ingests one file after another. */
  private final class MemoryLoad extends Handle implements Load {
    private final List<Consumer<NavigableMap<byte[], byte[]>>> part = new ArrayList<>();
    private byte @Nullable [] last;

    MemoryLoad() {
      super(null);
    }

    @Override
    public void add(byte[] key, byte[] value) {
      synchronized (disk) {
        requireHeld();
        if (last != null && Arrays.compareUnsigned(last, key) >= 0) {
          throw new IllegalStateException("The keys of a load must ascend");
        }
        byte[] keyCopy = key.clone();
        byte[] valueCopy = value.clone();
        last = keyCopy;
        part.add(map -> map.put(keyCopy, valueCopy));
        if (disk.oneIn(16)) {
          finish();
        }
      }
    }

    @Override
    public void finish() {
      synchronized (disk) {
        requireHeld();
        if (!part.isEmpty()) {
          change(part, true);
          part.clear();
        }
      }
    }
  }
}

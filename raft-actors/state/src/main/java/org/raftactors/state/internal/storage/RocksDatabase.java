package org.raftactors.state.internal.storage;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.internal.FullCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.PerfLevel;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.SstFileManager;
import org.rocksdb.WriteBatch;

/**
 * A {@link Database} on RocksDB, with one column family and no write-ahead log. RocksDB flushes the
 * write buffers of a column family in their order, so a crash loses only the newest batches.
 */
final class RocksDatabase implements Database {

  /** What a change takes in a write buffer in addition to its key and value. */
  private static final int OVERHEAD = 32;

  private static final String WRITE = "write rows";

  private final Opening opening;
  private final Path loads;
  private final LongSupplier free;
  private final Room room;
  private final Stalls stalls;
  private final Reclaimer reclaimer;
  private final AtomicLong lastLoad = new AtomicLong();

  /** Held while space is reclaimed, so that the closing waits for the end of that. */
  private final Object reclaiming = new Object();

  /** The bytes that were written since the last flush began. */
  private final AtomicLong written = new AtomicLong();

  RocksDatabase(RocksSettings settings, Opening opening, Path loads, LongSupplier free) {
    this.opening = opening;
    this.loads = loads;
    this.free = free;
    this.room = new Room(settings, this::measure, this::unflushedBytes);
    this.stalls = new Stalls(room);
    this.reclaimer = new Reclaimer(opening, this);
    measure();
  }

  /** Measures the free space, and tells RocksDB, which starts no compaction that does not fit. */
  private long measure() {
    long bytes = free.getAsLong();
    opening.run(
        "measure its disk",
        rocks -> {
          SstFileManager files = opening.files();
          files.setMaxAllowedSpaceUsage(files.getTotalSize() + Math.max(1, bytes));
        });
    return bytes;
  }

  /** The {@link SstFileManager} would leave out the files that were ingested in this opening. */
  long diskBytes() {
    return property("rocksdb.total-sst-files-size");
  }

  long unflushedBytes() {
    return property("rocksdb.cur-size-all-mem-tables");
  }

  long cacheBytes() {
    return property("rocksdb.block-cache-usage");
  }

  private long property(String name) {
    return opening.call("read its statistics", rocks -> rocks.getLongProperty(name));
  }

  boolean lacksRoom() {
    return room.isShort();
  }

  boolean isFreed() {
    return opening.isFreed();
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    RocksDB rocks = opening.enter();
    try {
      return rocks.get(key);
    } catch (RocksDBException e) {
      throw opening.failure("read a row", e);
    } finally {
      opening.leave();
    }
  }

  @Override
  public Cursor cursor(byte[] start, byte[] end, boolean descending) {
    return cursor(null, start, end, descending);
  }

  private Cursor cursor(@Nullable Snapshot at, byte[] start, byte[] end, boolean descending) {
    // RocksDB leaves the result undefined if the bounds are in the wrong order.
    byte[] until = Arrays.compareUnsigned(start, end) < 0 ? end : start;
    RocksCursor cursor = new RocksCursor(opening, at, start, until, descending);
    opening.register(cursor);
    return cursor;
  }

  @Override
  public Batch batch() {
    return new RocksBatch();
  }

  @Override
  public boolean hasRoomForOptional(int changes, int bytesOfEach) {
    return room.allowsOptional(changes * ((long) bytesOfEach + OVERHEAD));
  }

  @Override
  public View view() {
    RocksView view = new RocksView();
    opening.register(view);
    return view;
  }

  @Override
  public Load load() {
    Path file = loads.resolve(lastLoad.incrementAndGet() + ".load");
    return new RocksLoad(opening, room, this::batch, file);
  }

  @Override
  public void flush() {
    if (written.get() > 0) {
      room.admitFlush();
    }
    long before = written.get();
    try (FlushOptions options = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
      opening.run("flush its rows", rocks -> rocks.flush(options));
    }
    written.compareAndSet(before, 0);
  }

  @Override
  public long approximateBytes(byte[] start, byte[] end) {
    if (Arrays.compareUnsigned(start, end) >= 0) {
      return 0;
    }
    try (Slice from = new Slice(start);
        Slice until = new Slice(end)) {
      List<Range> range = List.of(new Range(from, until));
      return opening.call(
          "estimate a size",
          rocks ->
              rocks
                  .getApproximateSizes(
                      range,
                      SizeApproximationFlag.INCLUDE_FILES,
                      SizeApproximationFlag.INCLUDE_MEMTABLES)[0]);
    }
  }

  @Override
  public void reclaim(byte[] start, byte[] end) {
    reclaimer.request(start, end);
  }

  @Override
  public void dropFiles(List<byte[]> bounds) {
    opening.run(
        "give back disk space",
        rocks -> rocks.deleteFilesInRanges(rocks.getDefaultColumnFamily(), bounds, false));
  }

  /** See {@link Storage#purge}. A compaction keeps the rows that an open view can read. */
  Supplier<String> purge() {
    long now = reclaimer.beginView();
    reclaimer.endView(now);
    FullCompaction compaction = new FullCompaction();
    return () -> {
      if (reclaimer.hasViewBefore(now)) {
        return "a snapshot that began earlier is still being written";
      }
      synchronized (reclaiming) {
        flush();
        return opening.call(
            "compact its rows",
            rocks -> compaction.proceed(rocks, List.of(rocks.getDefaultColumnFamily())));
      }
    };
  }

  /** Gives back the space that was asked for. */
  void reclaimNow() {
    synchronized (reclaiming) {
      reclaimer.run();
    }
  }

  @Override
  public void close() {
    opening.close();
    synchronized (reclaiming) {
      // The closing has interrupted the reclaiming, which may have been the last user.
      reclaimer.forget();
    }
  }

  @Override
  public void revoke() {
    close();
    opening.revoke();
  }

  /**
   * By default, RocksDB counts each comparison of two keys in a variable of the thread, which slows
   * down a write. The thread gets its setting back, because cursors and the application may use it.
   */
  private void writeUncounted(RocksDB rocks, WriteBatch changes) throws RocksDBException {
    if (rocks.getPerfLevel() != PerfLevel.ENABLE_COUNT) {
      stalls.write(rocks, changes);
      return;
    }
    rocks.setPerfLevel(PerfLevel.DISABLE);
    try {
      stalls.write(rocks, changes);
    } finally {
      rocks.setPerfLevel(PerfLevel.ENABLE_COUNT);
    }
  }

  private final class RocksBatch implements Batch {
    private final WriteBatch changes = new WriteBatch();
    private long bytes;

    @Override
    public void put(byte[] key, byte[] value) {
      try {
        counted(key.length + (long) value.length).put(key, value);
      } catch (RocksDBException e) {
        throw opening.failure(WRITE, e);
      }
    }

    @Override
    public void delete(byte[] key) {
      try {
        counted(key.length).delete(key);
      } catch (RocksDBException e) {
        throw opening.failure(WRITE, e);
      }
    }

    @Override
    public void deleteRange(byte[] start, byte[] end) {
      try {
        if (Arrays.compareUnsigned(start, end) < 0) {
          counted(start.length + (long) end.length).deleteRange(start, end);
        }
      } catch (RocksDBException e) {
        throw opening.failure(WRITE, e);
      }
    }

    private WriteBatch counted(long size) {
      if (!changes.isOwningHandle()) {
        throw new IllegalStateException("The batch is closed");
      }
      bytes += size + OVERHEAD;
      return changes;
    }

    @Override
    public void write() {
      WriteBatch all = counted(0);
      room.admitBatch(bytes);
      opening.run(
          WRITE,
          rocks -> {
            writeUncounted(rocks, all);
            long before = written.getAndAdd(bytes);
            stalls.pace(rocks, (before + bytes) / Room.STEP - before / Room.STEP);
          });
    }

    @Override
    public void close() {
      changes.close();
    }
  }

  private final class RocksView implements View, Opening.Handle {
    private final RocksDB rocks = opening.enter();
    private final long number = reclaimer.beginView();
    private final Snapshot snapshot = rocks.getSnapshot();
    private boolean closed;

    @Override
    public synchronized byte @Nullable [] get(byte[] key) {
      requireOpen();
      try (ReadOptions options = new ReadOptions().setSnapshot(snapshot).setFillCache(false)) {
        return rocks.get(options, key);
      } catch (RocksDBException e) {
        throw opening.failure("read a row", e);
      }
    }

    @Override
    public synchronized Cursor cursor(byte[] start, byte[] end, boolean descending) {
      requireOpen();
      return RocksDatabase.this.cursor(snapshot, start, end, descending);
    }

    private void requireOpen() {
      if (closed) {
        throw opening.misuse("view");
      }
    }

    @Override
    public void revoke() {
      close();
    }

    @Override
    public synchronized void close() {
      if (!closed) {
        closed = true;
        rocks.releaseSnapshot(snapshot);
        reclaimer.endView(number);
        opening.leave(this);
      }
    }
  }
}

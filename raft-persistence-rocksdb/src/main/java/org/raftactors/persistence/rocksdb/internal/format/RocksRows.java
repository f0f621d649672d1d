package org.raftactors.persistence.rocksdb.internal.format;

import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.internal.format.Rows.Family;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** The rows of an open RocksDB database, whose flushes must be atomic if it has segments. */
public record RocksRows(RocksDB db, List<ColumnFamilyHandle> handles) implements Rows {

  /** More than a batch needs for the kind and the lengths of one change. */
  private static final int OVERHEAD = 16;

  private static final long STALL_PAUSE_NANOS = 1_000_000;

  /** A pause pays for the refused attempt, for the next, and at most for two of other threads. */
  private static final int MOST_CHARGES = 4;

  @Override
  public byte @Nullable [] get(Family family, byte[] key) throws RocksDBException {
    return db.get(handles.get(family.number), key);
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
    RangeReader.Range range = new RangeReader.Range(handles.get(family.number), from, until);
    RangeReader.scan(db, range, readAhead, descending, visitor);
  }

  @Override
  public void write(List<Change> changes) throws RocksDBException {
    try (WriteOptions withoutLog = new WriteOptions().setDisableWAL(true)) {
      write(withoutLog, changes);
    }
  }

  /** Writes the changes atomically. A write that RocksDB stalls waits outside of RocksDB. */
  public void write(WriteOptions options, List<Change> changes) throws RocksDBException {
    long bytes = OVERHEAD;
    for (Change change : changes) {
      bytes += (long) OVERHEAD + change.key().length + change.value().length;
    }
    try (WriteBatch batch = new WriteBatch((int) Math.min(bytes, Integer.MAX_VALUE))) {
      for (Change change : changes) {
        ColumnFamilyHandle family = handles.get(change.family().number);
        switch (change.kind()) {
          case EVENT, PUT -> batch.put(family, change.key(), change.value());
          case DELETE -> batch.delete(family, change.key());
          case DELETE_RANGE -> batch.deleteRange(family, change.key(), change.value());
          default -> {} // A trim concerns only the index.
        }
      }
      options.setNoSlowdown(true);
      for (long refusals = 1; !tryWrite(options, batch); refusals++) {
        pause(Math.min(refusals + 1, MOST_CHARGES) * bytes);
      }
    }
  }

  /**
   * Waits briefly, or during a slowdown for as long as RocksDB's rate needs for these bytes.
   * RocksDB also charges refused attempts to that rate, so quicker attempts would never succeed.
   */
  private void pause(long bytes) throws RocksDBException {
    long start = System.nanoTime();
    long bytesPerSecond;
    do {
      LockSupport.parkNanos(STALL_PAUSE_NANOS);
      bytesPerSecond = db.getLongProperty("rocksdb.actual-delayed-write-rate");
    } while (bytesPerSecond > 0 && (System.nanoTime() - start) / 1e9 * bytesPerSecond < bytes);
  }

  /**
   * Returns false, with nothing written, if the write must wait. Inside RocksDB, a stopped write
   * never returns once a flush has found the disk full, not even when there is room again.
   */
  private boolean tryWrite(WriteOptions options, WriteBatch batch) throws RocksDBException {
    try {
      db.write(options, batch);
      return true;
    } catch (RocksDBException e) {
      Status status = e.getStatus();
      if (status != null && status.getCode() == Status.Code.Incomplete) {
        return false;
      }
      throw e;
    }
  }

  @Override
  public void flush() throws RocksDBException {
    widen(Family.JOURNAL);
    widen(Family.SNAPSHOTS);
    try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
      db.flush(options, handles);
    }
  }

  /**
   * Makes the next data file overlap the earlier files, by deleting a lowest key that no row has.
   * Segments cause many small files, and RocksDB never merges files whose keys only rise. It keeps
   * each file open, so the process would run out of file descriptors.
   */
  private void widen(Family family) throws RocksDBException {
    if (db.getLongProperty(handles.get(family.number), "rocksdb.num-entries-active-mem-table")
        > 0) {
      write(List.of(Change.delete(family, StoreKeys.of(0, 0))));
    }
  }
}

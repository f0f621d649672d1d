package org.raftactors.state.internal.storage;

import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/** A cursor over an iterator of RocksDB. One thread uses it at a time. */
final class RocksCursor implements Reader.Cursor, Opening.Handle {

  private final Opening opening;
  private final boolean descending;
  private final Slice start;
  private final Slice end;
  private final ReadOptions options;
  private final RocksIterator iterator;
  private final RocksDB rocks;

  /** Keeps a revocation from freeing the iterator during a call. */
  private final ReentrantLock inUse = new ReentrantLock();

  /** The counters of the thread, once they were asked for. They end with that thread. */
  private @Nullable PerfContext counters;

  private @Nullable Thread counted;
  private boolean switchedCountersOn;
  private boolean begun;
  private boolean valid;
  private boolean closed;
  private byte @Nullable [] key;

  RocksCursor(
      Opening opening, @Nullable Snapshot snapshot, byte[] start, byte[] end, boolean descending) {
    this.rocks = opening.enter();
    this.opening = opening;
    this.descending = descending;
    this.start = new Slice(start);
    this.end = new Slice(end);
    this.options =
        new ReadOptions().setIterateLowerBound(this.start).setIterateUpperBound(this.end);
    if (snapshot != null) {
      options.setSnapshot(snapshot).setFillCache(false);
    }
    this.iterator = rocks.newIterator(options);
  }

  @Override
  public boolean next() {
    inUse.lock();
    try {
      requireOpen();
      return move();
    } finally {
      inUse.unlock();
    }
  }

  private boolean move() {
    if (!begun) {
      begun = true;
      if (descending) {
        iterator.seekToLast();
      } else {
        iterator.seekToFirst();
      }
    } else if (valid && descending) {
      iterator.prev();
    } else if (valid) {
      iterator.next();
    }
    key = null;
    valid = iterator.isValid();
    if (!valid) {
      try {
        iterator.status();
      } catch (RocksDBException e) {
        throw opening.failure("scan rows", e);
      }
    }
    return valid;
  }

  @Override
  public byte[] key() {
    byte[] known = key;
    return known != null ? known : readKey();
  }

  private byte[] readKey() {
    inUse.lock();
    try {
      requireEntry();
      key = iterator.key();
      return key;
    } finally {
      inUse.unlock();
    }
  }

  @Override
  public byte[] value() {
    inUse.lock();
    try {
      requireEntry();
      return iterator.value();
    } finally {
      inUse.unlock();
    }
  }

  @Override
  public long deletionsPassed() {
    if (counters == null) {
      switchedCountersOn = rocks.getPerfLevel() == PerfLevel.DISABLE;
      if (switchedCountersOn) {
        rocks.setPerfLevel(PerfLevel.ENABLE_COUNT);
      }
      counters = rocks.getPerfContext();
      counted = Thread.currentThread();
    }
    return Thread.currentThread().equals(counted)
        ? counters.getInternalDeleteSkippedCount() + counters.getInternalRangeDelReseekCount()
        : 0;
  }

  private void requireOpen() {
    if (closed) {
      throw opening.misuse("cursor");
    }
  }

  private void requireEntry() {
    requireOpen();
    if (!valid) {
      throw new IllegalStateException("The cursor stands at no entry");
    }
  }

  @Override
  public void revoke() {
    if (inUse.tryLock()) {
      try {
        free();
      } finally {
        inUse.unlock();
      }
    }
  }

  @Override
  public void close() {
    key = null;
    // The level belongs to the thread, and so can be set after the database has been freed.
    if (switchedCountersOn && Thread.currentThread().equals(counted)) {
      switchedCountersOn = false;
      rocks.setPerfLevel(PerfLevel.DISABLE);
    }
    inUse.lock();
    try {
      free();
    } finally {
      inUse.unlock();
    }
  }

  private void free() {
    if (!closed) {
      closed = true;
      valid = false;
      iterator.close();
      options.close();
      start.close();
      end.close();
      opening.leave(this);
    }
  }
}

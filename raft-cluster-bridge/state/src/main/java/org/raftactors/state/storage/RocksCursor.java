package org.raftactors.state.storage;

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
final class RocksCursor implements Reader.Cursor {

  private final Opening opening;
  private final boolean descending;
  private final Slice start;
  private final Slice end;
  private final ReadOptions options;
  private final RocksIterator iterator;
  private final RocksDB rocks;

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
    if (closed) {
      throw new IllegalStateException("The cursor is closed");
    }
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
    requireEntry();
    if (key == null) {
      key = iterator.key();
    }
    return key;
  }

  @Override
  public byte[] value() {
    requireEntry();
    return iterator.value();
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

  private void requireEntry() {
    if (!valid) {
      throw new IllegalStateException("The cursor stands at no entry");
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      valid = false;
      if (switchedCountersOn && Thread.currentThread().equals(counted)) {
        rocks.setPerfLevel(PerfLevel.DISABLE);
      }
      iterator.close();
      options.close();
      start.close();
      end.close();
      opening.leave();
    }
  }
}

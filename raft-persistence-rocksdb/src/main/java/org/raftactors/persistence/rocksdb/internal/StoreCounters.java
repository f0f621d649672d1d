package org.raftactors.persistence.rocksdb.internal;

import java.io.File;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;

/** Counts what a store does; a count is an uncontended addition. */
final class StoreCounters {

  static final long DISK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final LongAdder batches = new LongAdder();
  private final LongAdder syncs = new LongAdder();
  private final LongAdder writes = new LongAdder();
  private final LongAdder records = new LongAdder();
  private final LongAdder bytes = new LongAdder();
  private final LongAdder writeNanos = new LongAdder();
  private final LongAccumulator slowestWriteNanos = new LongAccumulator(Math::max, 0);
  private volatile long commitStart;
  private volatile boolean committing;
  private final LongAdder failedBatches = new LongAdder();
  private final LongAdder reopens = new LongAdder();
  private final LongAdder refusedWrites = new LongAdder();
  private final LongAdder replayedRecords = new LongAdder();
  private final LongAdder reclaims = new LongAdder();
  private final WriteTimer writeTimes = new WriteTimer();
  private volatile long diskFreeBytes;
  private volatile long diskTotalBytes;

  /** Used by the writer thread only. */
  private long diskMeasuredAt;

  /** Measures the disk if that is due. The writer does it, so that no reader waits for a disk. */
  void watchDisk(Path directory) {
    long now = System.nanoTime();
    if (diskMeasuredAt == 0 || now - diskMeasuredAt >= DISK_INTERVAL_NANOS) {
      diskMeasuredAt = now;
      File file = directory.toFile();
      diskFreeBytes = file.getUsableSpace();
      diskTotalBytes = file.getTotalSpace();
    }
  }

  void commitStarts() {
    commitStart = System.nanoTime();
    committing = true;
  }

  /** Ends a write of the high-water mark, which is no batch. */
  void marked() {
    committing = false;
  }

  void commitFailed() {
    committing = false;
    failedBatches.increment();
  }

  void committed(boolean synced) {
    committing = false;
    long nanos = System.nanoTime() - commitStart;
    batches.increment();
    if (synced) {
      syncs.increment();
    }
    writeNanos.add(nanos);
    writeTimes.record(nanos, commitStart + nanos);
    slowestWriteNanos.accumulate(nanos);
  }

  void written(long moreWrites, long moreRecords, long moreBytes) {
    writes.add(moreWrites);
    records.add(moreRecords);
    bytes.add(moreBytes);
  }

  void reopened() {
    reopens.increment();
  }

  void writeRefused() {
    refusedWrites.increment();
  }

  void replayed(long moreRecords) {
    replayedRecords.add(moreRecords);
  }

  void reclaimed() {
    reclaims.increment();
  }

  RocksDbCounters snapshot(long queuedWrites, long queuedBytes) {
    return new RocksDbCounters(
        batches.sum(),
        syncs.sum(),
        writes.sum(),
        records.sum(),
        bytes.sum(),
        writeNanos.sum(),
        slowestWriteNanos.get(),
        committing ? System.nanoTime() - commitStart : 0,
        failedBatches.sum(),
        reopens.sum(),
        refusedWrites.sum(),
        replayedRecords.sum(),
        reclaims.sum(),
        queuedWrites,
        queuedBytes,
        writeTimes.snapshot(System.nanoTime()),
        diskFreeBytes,
        diskTotalBytes);
  }
}

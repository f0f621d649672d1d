package org.raftactors.metrics;

import java.util.List;
import org.raftactors.internal.support.monitoring.Histogram;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.persistence.rocksdb.StorePressure;
import org.raftactors.persistence.rocksdb.internal.RocksDbCounters;

/** Meters of the node's store and of its disk. None of them does I/O. */
final class StoreMeters {

  private final RocksDbStore store;
  private final HistogramFeed syncs;
  private volatile RocksDbCounters counters;

  StoreMeters(Meters meters, RocksDbStore store) {
    this.store = store;
    this.counters = store.counters();
    this.syncs =
        meters.timer(
            "raft.wal.sync.latency",
            "Time to write and sync one batch of the store",
            this::syncTimes);
    registerWrites(meters);
    registerCondition(meters);
  }

  void refresh() {
    counters = store.counters();
    syncs.refresh();
  }

  private List<Histogram.Bucket> syncTimes() {
    return counters.writeTimes().buckets().stream()
        .map(each -> new Histogram.Bucket(each.upperBoundNanos(), each.count(), each.sumNanos()))
        .toList();
  }

  private void registerWrites(Meters meters) {
    meters.time(
        "raft.wal.sync.in.flight",
        "Age of the write and sync in progress. A disk that hangs shows here, and not"
            + " in the histogram of syncs",
        () -> counters.currentWriteNanos());
    meters.counter(
        "raft.wal.batches", "Batches that the store has written", () -> counters.batches());
    meters.counter(
        "raft.wal.operations",
        "Writes and deletions in the store's batches",
        () -> counters.writes());
    meters.counter(
        "raft.wal.written.bytes", "Bytes in the store's batches", () -> counters.bytes());
    meters.counter(
        "raft.wal.failed.batches",
        "Batches whose write or sync failed",
        () -> counters.failedBatches());
    meters.counter(
        "raft.wal.refused.writes",
        "Writes that the store has refused. These writes were never begun",
        () -> counters.refusedWrites());
    meters.gauge(
        "raft.store.queue.depth",
        "Operations that wait for the store's writer",
        () -> counters.queuedWrites());
    meters.gauge(
        "raft.store.queue.bytes",
        "Bytes that wait for the store's writer",
        () -> counters.queuedBytes());
  }

  private void registerCondition(Meters meters) {
    meters.flag(
        "raft.store.open", "1 while the store is open", () -> store.whyUnavailable().isEmpty());
    meters.flag(
        "raft.store.damaged",
        "1 if the store, or a journal in it, is known to be damaged",
        () -> store.verdict().damaged() || !store.damages().isEmpty());
    meters.gauge(
        "raft.disk.free.bytes",
        "Usable space of the store's file system",
        () -> measured(counters.diskFreeBytes()));
    meters.gauge(
        "raft.disk.size.bytes",
        "Size of the store's file system",
        () -> measured(counters.diskTotalBytes()));
    meters.gauge(
        "raft.disk.pressure",
        "0 with room, 1 below min-free-disk, 2 below half of it, 3 full",
        () -> step(store.pressure()));
  }

  private double measured(long bytes) {
    return counters.diskTotalBytes() == 0 ? Double.NaN : bytes;
  }

  private static int step(StorePressure pressure) {
    return switch (pressure) {
      case NONE -> 0;
      case LOW -> 1;
      case RESERVED_ONLY -> 2;
      case FULL -> 3;
    };
  }
}

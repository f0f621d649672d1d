package org.raftactors.examples.chaos;

import java.util.List;
import java.util.stream.Stream;

/** The periods and settings of a run of the wallet, which scale with its length and its rate. */
record AgingPlan(int seconds, int rate) {

  /** Ids live for at least a minute, so they cannot turn over ten times in a shorter run. */
  static final int FULL_SECONDS = 600;

  /** A longer run leaves a whole page of delete markers, at which SeaweedFS ends its listings. */
  static final int MOST_SECONDS = 14_400;

  /** With the bases, these leave fewer than 1,000 markers. Points are at most 30 s apart. */
  private static final int POINTS = 480;

  private static final int LOG_BYTES_OF_A_REQUEST = 200;

  static AgingPlan of(ChaosOptions options) {
    return new AgingPlan(options.seconds(), options.size().rate());
  }

  boolean isFull() {
    return seconds >= FULL_SECONDS;
  }

  int builds() {
    return Math.max(2, Math.min(12, seconds / 50));
  }

  /** Returns the time between two deployments. */
  long periodMillis() {
    return seconds * 1_000L / builds();
  }

  long sampleMillis() {
    return periodMillis() / 10;
  }

  /** Returns {@code keep}, which is also the time between two bases and between two snapshots. */
  int keepSeconds() {
    return Math.max(10, seconds / 24);
  }

  /** A short run keeps its ids, so that no stall of the machine lets a retry come too late. */
  int idSeconds() {
    return isFull() ? Math.max(60, keepSeconds()) : 3_600;
  }

  /** Buffers and caches shrink too, because one that is still filling looks like a leak. */
  List<String> settings() {
    long requests = (long) rate * keepSeconds();
    long buffer = Math.max(1 << 20, requests * LOG_BYTES_OF_A_REQUEST / 16);
    return Stream.of(
            "node.client.exactly-once.id-time-to-live=" + idSeconds() + "s",
            "log-archive.every=" + Math.max(1_000, seconds * 1_000L / POINTS) + "ms",
            "log-archive.keep=" + keepSeconds() + "s",
            "log-archive.base-every=" + keepSeconds() + "s",
            "partition.snapshot-after-time=" + keepSeconds() + "s",
            "partition.log-kept-entries=" + Math.max(1, requests / 8),
            "partition.log-state-every-bytes=" + buffer,
            "state.write-buffer-size=" + buffer,
            "state.cache-size=" + 8 * buffer,
            "persistence.rocksdb.store.write-buffer-size=" + buffer,
            "persistence.rocksdb.store.write-buffer-budget=" + 4 * buffer,
            "persistence.rocksdb.store.block-cache-size=" + 8 * buffer,
            "persistence.rocksdb.store.reclaim-after=" + 2 * buffer,
            "persistence.rocksdb.store.max-wal-size=" + 16 * buffer)
        .map(setting -> "raft-actors." + setting)
        .toList();
  }
}

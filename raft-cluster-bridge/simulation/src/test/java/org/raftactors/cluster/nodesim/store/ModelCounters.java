package org.raftactors.cluster.nodesim.store;

import java.util.List;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.persistence.rocksdb.internal.RocksDbCounters;
import org.raftactors.persistence.rocksdb.internal.StoreRules;

/** The figures of a modelled store, in the time of its process. */
final class ModelCounters {

  private final StoreRules rules;
  private final ProcessEnvironment process;
  private long batches;
  private long writes;
  private long records;
  private long bytes;
  private long writeNanos;
  private long slowestNanos;
  private long syncStart;
  private boolean syncing;
  private long freeBytes;
  private long totalBytes;
  long failedBatches;
  long reopens;
  long refusedWrites;
  long replayedRecords;

  ModelCounters(StoreRules rules, ProcessEnvironment process) {
    this.rules = rules;
    this.process = process;
  }

  void measured(long free, long total) {
    freeBytes = free;
    totalBytes = total;
  }

  void syncStarts() {
    syncing = true;
    syncStart = process.nanoTime();
  }

  void syncEnds() {
    syncing = false;
  }

  void committed(List<Change> changes, long batchBytes) {
    long now = process.nanoTime();
    long nanos = now - syncStart;
    batches++;
    writes += changes.size();
    for (Change change : changes) {
      records += change instanceof Change.Appended appended ? appended.events().size() : 0;
    }
    bytes += batchBytes;
    writeNanos += nanos;
    slowestNanos = Math.max(slowestNanos, nanos);
    rules.timed(nanos, now);
  }

  RocksDbCounters snapshot(long queuedWrites, long queuedBytes) {
    long now = process.nanoTime();
    return new RocksDbCounters(
        batches,
        batches,
        writes,
        records,
        bytes,
        writeNanos,
        slowestNanos,
        syncing ? now - syncStart : 0,
        failedBatches,
        reopens,
        refusedWrites,
        replayedRecords,
        0,
        queuedWrites,
        queuedBytes,
        rules.writeTimes(now),
        freeBytes,
        totalBytes);
  }
}

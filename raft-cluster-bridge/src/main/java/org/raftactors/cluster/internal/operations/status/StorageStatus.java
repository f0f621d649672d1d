package org.raftactors.cluster.internal.operations.status;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.persistence.rocksdb.ScrubReport;
import org.raftactors.persistence.rocksdb.StorePressure;
import org.raftactors.persistence.rocksdb.StoreVerdict;
import org.raftactors.persistence.rocksdb.internal.format.JournalDamage;

/**
 * State of the data on a node.
 *
 * @param directory of the store
 * @param verdict verdict on the store as a whole
 * @param pressure shortage of free space on its disk
 * @param damages the first known damage of each persistence id, which names cluster, partition and
 *     replica; remembered over restarts
 * @param scrub progress or result of the last scrub of this run; empty if there was none
 */
public record StorageStatus(
    Path directory,
    StoreVerdict verdict,
    StorePressure pressure,
    List<JournalDamage> damages,
    Optional<ScrubReport> scrub) {

  public static StorageStatus of(RocksDbStore store) {
    return new StorageStatus(
        store.directory(),
        store.verdict(),
        store.pressure(),
        store.damages().values().stream()
            .sorted(Comparator.comparing(JournalDamage::persistenceId))
            .toList(),
        store.scrubProgress());
  }
}

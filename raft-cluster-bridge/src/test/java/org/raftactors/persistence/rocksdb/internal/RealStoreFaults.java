package org.raftactors.persistence.rocksdb.internal;

import java.util.concurrent.atomic.AtomicBoolean;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.rocksdb.RocksDBException;

/** Faults of the disk below a running RocksDB store, for the comparison with its model. */
public final class RealStoreFaults {

  private RealStoreFaults() {}

  /** Makes the store measure so many free bytes. */
  public static void freeBytes(RocksDbStore store, long bytes) {
    ((StoreEngine) store).freeSpace().disk(directory -> bytes);
  }

  /** Fails the next batch with an error of RocksDB. */
  public static void failNextWrite(RocksDbStore store, String message) {
    AtomicBoolean failed = new AtomicBoolean();
    ((StoreEngine) store)
        .committer(
            (database, batch) -> {
              if (!failed.getAndSet(true)) {
                throw new RocksDBException(message);
              }
              BatchCommitter.writeAndSync(database, batch);
            });
  }
}

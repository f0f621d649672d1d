package org.raftactors.persistence.rocksdb.internal;

import org.raftactors.persistence.rocksdb.internal.database.Database;
import org.raftactors.persistence.rocksdb.internal.format.Batch;
import org.rocksdb.RocksDBException;

/** The one call that makes a batch durable; tests put failures and hangs in its place. */
@FunctionalInterface
interface BatchCommitter {

  /** Writes and, as the store is set up, syncs. */
  void commit(Database database, Batch batch) throws RocksDBException;

  /** The way outside tests. */
  static void writeAndSync(Database database, Batch batch) throws RocksDBException {
    database.commit(batch);
  }
}

package org.raftactors.persistence.rocksdb.internal;

import org.raftactors.persistence.rocksdb.internal.format.StoreKeys;
import org.rocksdb.RocksDBException;

/** Stores a snapshot; one with the same sequence number is replaced. */
final class SnapshotWrite extends StoreTask<Void> {

  private static final int MOST_RESERVED = 1 << 20;

  private final String persistenceId;
  private final long sequenceNr;
  private final byte[] record;

  SnapshotWrite(String persistenceId, long sequenceNr, byte[] record) {
    this.persistenceId = persistenceId;
    this.sequenceNr = sequenceNr;
    this.record = record;
  }

  @Override
  long bytes() {
    return (long) record.length + StoreKeys.LENGTH;
  }

  @Override
  void stage(WriterSession session) throws RocksDBException {
    PersistenceIdState state = session.state(persistenceId);
    session.refuseWithoutSpace(state.usesReserve && record.length <= MOST_RESERVED);
    session.register(state, false);
    session.putSnapshot(state.id, sequenceNr, record);
  }
}

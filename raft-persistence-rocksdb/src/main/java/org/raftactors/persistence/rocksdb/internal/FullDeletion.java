package org.raftactors.persistence.rocksdb.internal;

import org.raftactors.persistence.rocksdb.internal.format.RangeReader;
import org.raftactors.persistence.rocksdb.internal.format.StoreKeys;
import org.rocksdb.RocksDBException;

/** Deletes all events and snapshots of a persistence id, and on demand the id itself. */
final class FullDeletion extends StoreTask<Void> {

  private final String persistenceId;
  private final boolean forget;

  FullDeletion(String persistenceId, boolean forget) {
    this.persistenceId = persistenceId;
    this.forget = forget;
  }

  @Override
  void stage(WriterSession session) throws RocksDBException {
    if (forget) {
      forget(session);
      return;
    }
    PersistenceIdState state = session.state(persistenceId);
    if (state.id != 0) {
      EventDeletion.stage(session, state, Long.MAX_VALUE);
      SnapshotDeletion.all(persistenceId).stage(session);
    }
  }

  /** Without reading what is forgotten: it may be damaged. */
  private void forget(WriterSession session) throws RocksDBException {
    long id = session.number(persistenceId);
    if (id != 0) {
      RangeReader.Range journal =
          new RangeReader.Range(
              session.database().journal(), StoreKeys.of(id, 0), StoreKeys.of(id + 1, 0));
      if (session.hasStagedEvents(persistenceId)) {
        session.deleteRange(journal);
      } else {
        RangeDeletion.stage(session, journal);
      }
      session.trim(id, 0, Long.MAX_VALUE);
      SnapshotDeletion.all(persistenceId).stage(session, id);
      session.removeEntry(persistenceId);
    }
  }
}

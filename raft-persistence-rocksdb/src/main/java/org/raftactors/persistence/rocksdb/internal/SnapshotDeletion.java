package org.raftactors.persistence.rocksdb.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.raftactors.persistence.rocksdb.internal.database.Database;
import org.raftactors.persistence.rocksdb.internal.database.SnapshotSelection;
import org.raftactors.persistence.rocksdb.internal.format.RangeReader;
import org.raftactors.persistence.rocksdb.internal.format.RecordCodec;
import org.raftactors.persistence.rocksdb.internal.format.StoreKeys;
import org.rocksdb.RocksDBException;

/** Deletes snapshots of a persistence id. */
final class SnapshotDeletion extends StoreTask<Void> {

  private final String persistenceId;
  private final SnapshotSelection selection;

  SnapshotDeletion(String persistenceId, SnapshotSelection selection) {
    this.persistenceId = persistenceId;
    this.selection = selection;
  }

  static SnapshotDeletion all(String persistenceId) {
    return new SnapshotDeletion(persistenceId, SnapshotSelection.to(Long.MAX_VALUE));
  }

  @Override
  void stage(WriterSession session) throws RocksDBException {
    PersistenceIdState state = session.state(persistenceId);
    if (state.id != 0 && !selection.isEmpty()) {
      stage(session, state.id);
    }
  }

  /** Deletes what is stored under a number, which is not 0. */
  void stage(WriterSession session, long id) throws RocksDBException {
    RangeReader.Range range = selection.range(session.database(), id);
    SortedMap<Long, Long> staged =
        session.stagedSnapshots().of(id, selection.minSequenceNr(), selection.maxSequenceNr());
    if (!selection.anyTime()) {
      session.deleteKeys(range, matching(session.database(), range, id, staged));
    } else if (staged.isEmpty()) {
      RangeDeletion.stage(session, range);
    } else {
      session.deleteRange(range);
    }
  }

  /** By time stamp. A snapshot in the batch has taken the place of a stored one. */
  private List<byte[]> matching(
      Database database, RangeReader.Range range, long id, SortedMap<Long, Long> staged) {
    SortedMap<Long, Long> timestamps = stored(database, range);
    timestamps.putAll(staged);
    List<byte[]> keys = new ArrayList<>();
    timestamps.forEach(
        (sequenceNr, timestamp) -> {
          if (selection.matchesTime(timestamp)) {
            keys.add(StoreKeys.of(id, sequenceNr));
          }
        });
    return keys;
  }

  private SortedMap<Long, Long> stored(Database database, RangeReader.Range range) {
    SortedMap<Long, Long> timestamps = new TreeMap<>();
    byte[] prefix = new byte[RecordCodec.PREFIX_LENGTH];
    return database.read(
        "snapshots of persistence id " + persistenceId,
        db -> {
          db.forward(
              range,
              0,
              cursor -> {
                cursor.valuePrefix(prefix);
                timestamps.put(StoreKeys.sequenceNr(cursor.key()), RecordCodec.timestamp(prefix));
                return true;
              });
          return timestamps;
        });
  }
}

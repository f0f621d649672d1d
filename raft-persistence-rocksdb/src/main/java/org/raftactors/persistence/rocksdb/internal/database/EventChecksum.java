package org.raftactors.persistence.rocksdb.internal.database;

import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.format.RecordCodec;
import org.raftactors.persistence.rocksdb.internal.format.StoreKeys;
import org.rocksdb.RocksDBException;

/** Reads the checksum of one stored event, which its successor must name. */
public final class EventChecksum {

  private EventChecksum() {}

  public static int read(Database database, String persistenceId, long id, long sequenceNr)
      throws RocksDBException, DamagedRecordException {
    byte[] key = StoreKeys.of(id, sequenceNr);
    byte[] record;
    try {
      record = database.events().get(id, sequenceNr);
    } catch (RocksDBException e) {
      if (StoreErrors.isCorruption(e)) {
        throw DamagedRecordException.of(
            persistenceId,
            sequenceNr,
            "sequence number " + sequenceNr + " cannot be read: " + e.getMessage());
      }
      throw e;
    }
    if (record == null) {
      throw DamagedRecordException.of(
          persistenceId, sequenceNr, "sequence number " + sequenceNr + " is lost");
    }
    try {
      RecordCodec.check(record, key);
    } catch (DamagedRecordException e) {
      throw e.at(persistenceId, "sequence number", sequenceNr);
    }
    return RecordCodec.checksum(record);
  }
}

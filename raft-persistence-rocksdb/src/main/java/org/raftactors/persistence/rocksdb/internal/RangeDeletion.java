package org.raftactors.persistence.rocksdb.internal;

import java.util.ArrayList;
import java.util.List;
import org.raftactors.persistence.rocksdb.internal.database.Database;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.format.RangeReader;
import org.rocksdb.RocksDBException;

/**
 * Deletes what is in a range of keys: few records by their keys, many by one marker for all. A
 * marker costs whoever reads next, since RocksDB sorts all markers of a write buffer anew for the
 * first reader after each; a key costs a few bytes.
 */
final class RangeDeletion {

  /** Records that are deleted by their keys. */
  static final int MOST_KEYS = 64;

  /** To look for keys reads the records, so those of more bytes get a marker. */
  private static final long MOST_BYTES = 1 << 20;

  private RangeDeletion() {}

  /** Adds to the batch, which must not have written to the range before. */
  static void stage(WriterSession session, RangeReader.Range range) throws RocksDBException {
    List<byte[]> keys = new ArrayList<>();
    if (find(session.database(), range, keys)) {
      session.deleteKeys(range, keys);
    } else {
      session.deleteRange(range);
    }
  }

  /** Finds the keys; gives up if there are too many, or damage between them. */
  private static boolean find(Database database, RangeReader.Range range, List<byte[]> keys)
      throws RocksDBException {
    if (database.sizeInFiles(range) > MOST_BYTES) {
      return false;
    }
    try {
      database.forward(
          range,
          0,
          cursor -> {
            keys.add(cursor.key());
            return keys.size() <= MOST_KEYS;
          });
      return keys.size() <= MOST_KEYS;
    } catch (DamagedRecordException e) {
      return false;
    } catch (RocksDBException e) {
      if (StoreErrors.isCorruption(e)) {
        return false;
      }
      throw e;
    }
  }
}

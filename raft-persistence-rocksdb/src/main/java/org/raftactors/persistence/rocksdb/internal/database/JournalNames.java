package org.raftactors.persistence.rocksdb.internal.database;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.format.IdEntry;
import org.raftactors.persistence.rocksdb.internal.format.RangeReader;
import org.raftactors.persistence.rocksdb.internal.format.StoreKeys;
import org.rocksdb.RocksDBException;

/** Finds the journals whose persistence ids begin alike. A damaged entry counts as a journal. */
public final class JournalNames {

  private JournalNames() {}

  public static List<String> read(Database database, String prefix)
      throws RocksDBException, DamagedRecordException {
    byte[] from = StoreKeys.persistenceId(prefix);
    List<String> found = new ArrayList<>();
    database.forward(
        new RangeReader.Range(database.meta(), from, afterAll(from)),
        0,
        cursor -> {
          byte[] key = cursor.key();
          if (isJournal(key, cursor.value())) {
            found.add(new String(key, 1, key.length - 1, StandardCharsets.UTF_8));
          }
          return true;
        });
    return found;
  }

  private static boolean isJournal(byte[] key, byte[] value) {
    try {
      return IdEntry.decode(key, value).journaled();
    } catch (DamagedRecordException e) {
      return true; // whoever reads it finds that out
    }
  }

  /** The first key that does not begin so. No byte of a text in UTF-8 is the highest one. */
  private static byte[] afterAll(byte[] from) {
    byte[] after = Arrays.copyOf(from, from.length + 1);
    after[from.length] = (byte) 0xff;
    return after;
  }
}

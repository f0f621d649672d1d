package org.raftactors.persistence.rocksdb.internal.format;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.raftactors.persistence.rocksdb.internal.format.Rows.Family;
import org.rocksdb.RocksDBException;

/** The rows of the meta column family that say how the log is stored, and where it ends. */
public final class MetaRows {

  /** Version of everything in the database together; records and entries have their own, too. */
  public static final int FORMAT_VERSION = 2;

  /** The version of a store with segments, which releases before 0.4.0 refuse. */
  public static final int WITH_SEGMENTS = 3;

  private MetaRows() {}

  /** Returns the change that gives a store its form. */
  public static Change version(boolean withSegments) {
    ByteBuffer value =
        ByteBuffer.allocate(Integer.BYTES).putInt(withSegments ? WITH_SEGMENTS : FORMAT_VERSION);
    return Change.put(Family.META, StoreKeys.FORMAT_VERSION, value.array());
  }

  public static boolean hasSegments(Rows rows) throws RocksDBException {
    return Arrays.equals(rows.get(Family.META, StoreKeys.FORMAT_VERSION), version(true).value());
  }

  /** Reads the newest note on the history among the rows. Segments may have newer notes. */
  public static HistoryEntry history(Rows rows) throws RocksDBException, DamagedRecordException {
    byte[] value = rows.get(Family.META, StoreKeys.HISTORY);
    return value == null ? HistoryEntry.NONE : HistoryEntry.decode(value);
  }
}

package org.raftactors.persistence.rocksdb.internal.database;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.internal.format.Change;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.format.ForgottenEntry;
import org.raftactors.persistence.rocksdb.internal.format.HistoryEntry;
import org.raftactors.persistence.rocksdb.internal.format.IdEntry;
import org.raftactors.persistence.rocksdb.internal.format.MetaRows;
import org.raftactors.persistence.rocksdb.internal.format.RangeReader;
import org.raftactors.persistence.rocksdb.internal.format.RocksRows;
import org.raftactors.persistence.rocksdb.internal.format.Rows.Family;
import org.raftactors.persistence.rocksdb.internal.format.StoreIdentity;
import org.raftactors.persistence.rocksdb.internal.format.StoreKeys;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Reads and writes the meta column family: who the store is, and its persistence ids.
 *
 * <p>The format version is stored as an int, and the store id as two longs, all big-endian. {@link
 * StoreKeys} has the keys of these entries. Each persistence id has an {@link IdEntry}.
 *
 * <p>In version 2, each batch goes through RocksDB's write-ahead log, and each event is a row. In
 * version 3, each batch is a frame of a segment. The setting {@code log-form} chooses between them.
 * That concerns only the node's own disk, so it needs no format level.
 */
public final class MetaTable {

  private static final long FIRST_ID = 1;

  private MetaTable() {}

  /** Finds out who the store is; gives a new one its identity, durably, before anything else. */
  public static StoreIdentity identify(Database database)
      throws RocksDBException, DamagedRecordException {
    byte[] version = get(database, StoreKeys.FORMAT_VERSION);
    if (version == null) {
      refuseUnlessEmpty(database);
      if (database.isReadOnly()) {
        throw new DamagedRecordException(
            Reason.CORRUPTED,
            "the database is empty; its write-ahead log is lost or unreadable from the beginning");
      }
      return create(database);
    }
    int found = version.length == Integer.BYTES ? ByteBuffer.wrap(version).getInt() : -1;
    if (found != MetaRows.FORMAT_VERSION && found != MetaRows.WITH_SEGMENTS) {
      throw new DamagedRecordException(
          Reason.FORMAT,
          "the store has format version %d, this library reads version %d and version %d; use a library that knows it"
              .formatted(found, MetaRows.FORMAT_VERSION, MetaRows.WITH_SEGMENTS));
    }
    byte[] id = get(database, StoreKeys.STORE_ID);
    if (id == null || id.length != 2 * Long.BYTES) {
      throw new DamagedRecordException(Reason.CORRUPTED, "the store id is missing");
    }
    ByteBuffer buffer = ByteBuffer.wrap(id);
    return new StoreIdentity(new UUID(buffer.getLong(), buffer.getLong()), false);
  }

  private static StoreIdentity create(Database database) throws RocksDBException {
    UUID storeId = UUID.randomUUID();
    try (WriteBatch batch = new WriteBatch();
        // Synced even where data is not: an identity that comes back different is worse than none.
        WriteOptions synced = new WriteOptions().setSync(true)) {
      batch.put(
          database.meta(),
          StoreKeys.FORMAT_VERSION,
          MetaRows.version(database.createsSegments()).value());
      batch.put(
          database.meta(),
          StoreKeys.STORE_ID,
          ByteBuffer.allocate(2 * Long.BYTES)
              .putLong(storeId.getMostSignificantBits())
              .putLong(storeId.getLeastSignificantBits())
              .array());
      batch.put(database.meta(), StoreKeys.NEXT_ID, number(FIRST_ID));
      database.rocks().write(synced, batch);
    }
    return new StoreIdentity(storeId, true);
  }

  /** A database with data but without our header is another program's, or has lost it. */
  private static void refuseUnlessEmpty(Database database)
      throws RocksDBException, DamagedRecordException {
    for (ColumnFamilyHandle family : database.all()) {
      List<byte[]> found = new ArrayList<>();
      database.forward(
          new RangeReader.Range(family, new byte[0], endOfKeys()),
          0,
          cursor -> {
            found.add(cursor.key());
            return false;
          });
      if (!found.isEmpty()) {
        throw new DamagedRecordException(
            Reason.FORMAT,
            "the database has data but no header of this plugin: it belongs to another program");
      }
    }
  }

  /** Larger than any key of ours and most of others; it only has to find the first key. */
  public static byte[] endOfKeys() {
    return new byte[] {-1, -1, -1, -1, -1, -1, -1, -1, -1};
  }

  public static long nextId(Database database) throws RocksDBException, DamagedRecordException {
    byte[] value = get(database, StoreKeys.NEXT_ID);
    if (value == null || value.length != Long.BYTES) {
      throw new DamagedRecordException(Reason.CORRUPTED, "the counter of persistence ids is lost");
    }
    return ByteBuffer.wrap(value).getLong();
  }

  /** Synced even where data is not. */
  public static void putHistory(Database database, HistoryEntry history) throws RocksDBException {
    try (WriteOptions synced = new WriteOptions().setSync(true)) {
      new RocksRows(database.rocks(), database.all())
          .write(synced, List.of(Change.history(history)));
    }
  }

  public static @Nullable IdEntry entry(Database database, String persistenceId)
      throws RocksDBException, DamagedRecordException {
    byte[] key = StoreKeys.persistenceId(persistenceId);
    byte[] value = get(database, key);
    return value == null ? null : IdEntry.decode(key, value);
  }

  /** When a persistence id was forgotten last; null if it never was. */
  public static @Nullable Instant forgotten(Database database, String persistenceId)
      throws RocksDBException, DamagedRecordException {
    byte[] key = StoreKeys.forgotten(persistenceId);
    byte[] value = get(database, key);
    return value == null ? null : ForgottenEntry.decode(persistenceId, key, value);
  }

  public static byte[] number(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  private static byte @Nullable [] get(Database database, byte[] key) throws RocksDBException {
    return database.rows().get(Family.META, key);
  }
}

package org.raftactors.persistence.rocksdb.internal.format;

import java.nio.ByteBuffer;
import java.time.Instant;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;

/**
 * Entry of the meta column family for a persistence id that was forgotten, so that its empty
 * journal is not taken for a new one. Stays when the persistence id is used again, for the life of
 * the store: 46 bytes for each one that was ever forgotten, under a hash of it. Bytes: version,
 * CRC32C of key and rest, milliseconds since 1970.
 */
public final class ForgottenEntry {

  private static final byte VERSION = 1;
  private static final int CHECKED_AT = 1 + Integer.BYTES;
  private static final int LENGTH = CHECKED_AT + Long.BYTES;

  private ForgottenEntry() {}

  public static byte[] encode(byte[] key, Instant at) {
    ByteBuffer buffer = ByteBuffer.allocate(LENGTH);
    buffer.put(VERSION).putInt(0).putLong(at.toEpochMilli());
    return buffer
        .putInt(1, Checksums.of(key, buffer.array(), CHECKED_AT, buffer.capacity()))
        .array();
  }

  public static Instant decode(String persistenceId, byte[] key, byte[] value)
      throws DamagedRecordException {
    if (value.length == 0 || value[0] != VERSION) {
      throw new DamagedRecordException(
          Reason.FORMAT,
          "the format version of a note that it was forgotten is %s, this library reads version %d"
              .formatted(value.length == 0 ? "missing" : Byte.toString(value[0]), VERSION));
    }
    ByteBuffer buffer = ByteBuffer.wrap(value);
    if (value.length < LENGTH
        || buffer.getInt(1) != Checksums.of(key, value, CHECKED_AT, value.length)) {
      throw DamagedRecordException.of(
          persistenceId, 0, "the checksum of the note that it was forgotten does not match");
    }
    return Instant.ofEpochMilli(buffer.getLong(CHECKED_AT));
  }
}

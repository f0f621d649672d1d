package org.raftactors.persistence.rocksdb.internal.format;

import java.nio.ByteBuffer;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;

/**
 * Note in every batch on the history of the store; the other half of the high-water mark. Bytes:
 * version, number and running hash of the batch, then number, batch and hash of the last mark
 * written before it, CRC32C.
 *
 * @param position position of the history after the batch
 * @param marks number of marks written before it; 0 if the store has none
 * @param marked position that the last of them covers
 */
public record HistoryEntry(StorePosition position, long marks, StorePosition marked) {

  public static final HistoryEntry NONE =
      new HistoryEntry(StorePosition.START, 0, StorePosition.START);

  private static final byte VERSION = 1;
  private static final int CHECKED_LENGTH = 1 + 5 * Long.BYTES;

  /** Of the encoded entry. */
  public static final int LENGTH = CHECKED_LENGTH + Integer.BYTES;

  public byte[] encode() {
    ByteBuffer buffer = ByteBuffer.allocate(LENGTH);
    buffer.put(VERSION).putLong(position.batch()).putLong(position.hash());
    buffer.putLong(marks).putLong(marked.batch()).putLong(marked.hash());
    return buffer.putInt(Checksums.of(buffer.array(), 0, CHECKED_LENGTH)).array();
  }

  public static HistoryEntry decode(byte[] value) throws DamagedRecordException {
    if (value.length == 0 || value[0] != VERSION) {
      throw new DamagedRecordException(
          Reason.FORMAT,
          "the format version of its history is %s, this library reads version %d"
              .formatted(value.length == 0 ? "missing" : Byte.toString(value[0]), VERSION));
    }
    ByteBuffer buffer = ByteBuffer.wrap(value);
    if (value.length < LENGTH
        || buffer.getInt(CHECKED_LENGTH) != Checksums.of(value, 0, CHECKED_LENGTH)) {
      throw new DamagedRecordException(
          Reason.CORRUPTED, "the checksum of its history does not match");
    }
    buffer.get();
    StorePosition position = new StorePosition(buffer.getLong(), buffer.getLong());
    long marks = buffer.getLong();
    return new HistoryEntry(position, marks, new StorePosition(buffer.getLong(), buffer.getLong()));
  }

  /**
   * The number of the batch that an entry tells of, wherever it stands.
   *
   * @return 0 if there is no whole entry
   */
  public static long batchAt(byte[] bytes, int at) {
    if (bytes[at] != VERSION || bytes[at + 1] != 0) { // No store has so many batches.
      return 0;
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    return buffer.getInt(at + CHECKED_LENGTH) == Checksums.of(bytes, at, CHECKED_LENGTH)
        ? buffer.getLong(at + 1)
        : 0;
  }
}

package org.raftactors.persistence.rocksdb.internal.segments;

import java.nio.ByteBuffer;
import org.raftactors.persistence.rocksdb.internal.format.Change;
import org.raftactors.persistence.rocksdb.internal.format.Checksums;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.format.HistoryEntry;
import org.raftactors.persistence.rocksdb.internal.format.RangeReader;
import org.raftactors.persistence.rocksdb.internal.format.Rows;
import org.raftactors.persistence.rocksdb.internal.format.Rows.Family;
import org.raftactors.persistence.rocksdb.internal.format.StoreKeys;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * The rows that describe the segments. Each value has a version, its fields in big endian, and a
 * CRC32C of the key and the value. A <i>checkpoint</i> writes these rows when a segment is full:
 *
 * <ul>
 *   <li>In the family {@code default}, each {@link Run} has the places of up to 256 events, and the
 *       row of 0 and the generation lists the keys of the segment's rows.
 *   <li>In {@code meta}, the row of {@code T} and the generation has the segment's length, the
 *       checksum of its last block, and the size of its remaining events.
 *   <li>In {@code meta}, the row {@code C} has the generation from which a start replays the
 *       frames.
 * </ul>
 */
public final class IndexRows {

  private static final byte VERSION = 1;

  private IndexRows() {}

  /**
   * Where a start begins to replay. The rows have everything from the earlier segments.
   *
   * @param history the history after the last frame of the earlier segments
   */
  record Checkpoint(long generation, HistoryEntry history) {

    /** Holds for a new store, which has no such row. */
    static final Checkpoint FIRST = new Checkpoint(1, HistoryEntry.NONE);

    Change encode() {
      ByteBuffer value = begin(Long.BYTES + HistoryEntry.LENGTH);
      return put(
          Family.META, StoreKeys.CHECKPOINT, value.putLong(generation).put(history.encode()));
    }

    static Checkpoint read(Rows rows) throws RocksDBException, DamagedRecordException {
      byte[] value = rows.get(Family.META, StoreKeys.CHECKPOINT);
      if (value == null) {
        return FIRST;
      }
      ByteBuffer in = open(StoreKeys.CHECKPOINT, value);
      long generation = in.getLong();
      byte[] history = new byte[HistoryEntry.LENGTH];
      in.get(history);
      return new Checkpoint(generation, HistoryEntry.decode(history));
    }
  }

  /**
   * A segment that takes no more frames.
   *
   * @param size the bytes of its file
   * @param blocks the number of blocks that its frames take
   * @param lastBody the checksum of the last such block, which tells it from another copy
   * @param live the bytes of its events that are neither deleted nor moved
   */
  public record Sealed(long generation, long size, long blocks, int lastBody, long live) {

    Sealed withLive(long bytes) {
      return new Sealed(generation, size, blocks, lastBody, bytes);
    }

    Change encode() {
      ByteBuffer value = begin(4 * Long.BYTES + Integer.BYTES).putLong(generation).putLong(size);
      value.putLong(blocks).putInt(lastBody).putLong(live);
      return put(Family.META, StoreKeys.segment(generation), value);
    }

    static Sealed decode(RangeReader.Row row) throws RocksDBException {
      ByteBuffer in = open(row.key(), row.value());
      return new Sealed(in.getLong(), in.getLong(), in.getLong(), in.getInt(), in.getLong());
    }
  }

  /** Returns a buffer for a value whose fields have so many bytes. */
  static ByteBuffer begin(int bytes) {
    return ByteBuffer.allocate(1 + bytes + Integer.BYTES).put(VERSION);
  }

  @SuppressWarnings("ByteBufferBackingArray") // The buffer comes from begin.
  static Change put(Family family, byte[] key, ByteBuffer value) {
    value.putInt(Checksums.of(key, value.array(), 0, value.position()));
    return Change.put(family, key, value.array());
  }

  /** Checks a value, and returns its fields. Damage counts as damage of RocksDB's files. */
  static ByteBuffer open(byte[] key, byte[] value) throws RocksDBException {
    int checked = value.length - Integer.BYTES;
    if (checked < 1
        || ByteBuffer.wrap(value).getInt(checked) != Checksums.of(key, value, 0, checked)) {
      throw damaged("the checksum of a row of the segments' index does not match");
    }
    if (value[0] != VERSION) {
      throw failure(
          Status.Code.NotSupported,
          "a row of the segments' index has format version %d, this library reads version %d"
              .formatted(value[0], VERSION));
    }
    return ByteBuffer.wrap(value, 1, checked - 1);
  }

  static RocksDBException damaged(String message) {
    return failure(Status.Code.Corruption, message);
  }

  private static RocksDBException failure(Status.Code code, String message) {
    return new RocksDBException(message, new Status(code, Status.SubCode.None, message));
  }
}

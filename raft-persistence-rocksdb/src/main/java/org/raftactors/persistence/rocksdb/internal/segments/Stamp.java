package org.raftactors.persistence.rocksdb.internal.segments;

import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.internal.format.StorePosition;

/**
 * The first bytes of each block of a segment. No payload ever lies there, so no payload can imitate
 * a frame. A stamp lies within one sector, so a torn block has its old stamp or its new stamp.
 *
 * <p>Bytes, big endian: the components in their order, then a CRC32C of them that is mixed with the
 * store's id and the number of the block.
 *
 * @param generation the number that the segment had when the block was written; 0 in a blank block
 * @param batch the number of the batch whose frame has the block
 * @param part the position of the block in its frame, from 0
 * @param parts the number of blocks of the frame
 * @param capacity the number of blocks that the file has at least
 * @param body the CRC32C of the rest of the block
 */
public record Stamp(long generation, long batch, int part, int parts, int capacity, int body) {

  public static final int BLOCK = 4096;
  public static final int LENGTH = 36;
  public static final int BODY = BLOCK - LENGTH;

  private static final int CHECKED = LENGTH - Integer.BYTES;

  /** Returns the stamp of a later block of this frame. */
  Stamp ofPart(int later, ByteBuffer block) {
    return new Stamp(generation, batch, later, parts, capacity, checksum(block, LENGTH, BODY));
  }

  /** Tells whether the rest of a block is what this stamp was written with. */
  boolean covers(ByteBuffer block) {
    return body == checksum(block, LENGTH, BODY);
  }

  public void write(ByteBuffer block, UUID store, long number) {
    block
        .putLong(generation)
        .putLong(batch)
        .putInt(part)
        .putInt(parts)
        .putInt(capacity)
        .putInt(body);
    block.putInt(seal(block, store, number));
  }

  /** Returns null if the stamp is damaged, or belongs to another store or block. */
  static @Nullable Stamp read(ByteBuffer block, UUID store, long number) {
    ByteBuffer in = block.duplicate();
    return block.getInt(CHECKED) == seal(block, store, number)
        ? new Stamp(in.getLong(), in.getLong(), in.getInt(), in.getInt(), in.getInt(), in.getInt())
        : null;
  }

  private static int seal(ByteBuffer block, UUID store, long number) {
    long place =
        StorePosition.fold(store.getMostSignificantBits(), store.getLeastSignificantBits(), number);
    return checksum(block, 0, CHECKED) ^ (int) place;
  }

  private static int checksum(ByteBuffer block, int from, int length) {
    CRC32C crc = new CRC32C();
    crc.update(block.slice(from, length));
    return (int) crc.getValue();
  }
}

package org.raftactors.state.internal.rows;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Writes rows as a snapshot. Equal states give equal bytes, unless the snapshot is a seed. Fixed
 * numbers are big-endian, and each length has seven bits in a byte, the lowest bits first.
 *
 * <pre>
 * header: "RAFTROWS", version (1 byte), key space (4), clock (8), 0 or 1 and a seed's id (16), CRC
 *         From version 4 on, the floor (8) follows the clock
 *         From version 5 on, its cluster (8) and the inherited floor (8) follow the floor
 * key:    1, length, key. It stands before the key's first row
 * row:    2, length, name, length, value
 * section: 3, number of the {@link Section} of the rows that follow. From version 2 on
 * position: 4, position (8). It replaces the key in the sections of ids. From version 3 on
 * end:    0, CRC
 * </pre>
 *
 * <p>Each CRC is the CRC-32C of all bytes before it. Rows are ordered as in the database.
 *
 * <p>The snapshot holds no spaces, and only request ids have positions. So it can be restored on
 * any node and into any key space. It has version 5 if its {@link Floor} names a cluster or it
 * holds calls, version 4 if the partition has a floor or a suspended key, version 3 if it holds
 * request ids or scheduled commands, version 2 if the state has sent or received a message, and
 * otherwise version 1. A seed is the first snapshot of a partition that a split has made. With the
 * seed's random id, the new replica takes over the rows that its parent has left on the same node,
 * instead of copying them.
 */
final class SnapshotWriter {

  /** The letters "RAFTROWS". */
  static final long MAGIC = 0x52414654524f5753L;

  static final int VERSION = 1;
  static final int WITH_MESSAGES = 2;
  static final int WITH_IDS = 3;
  static final int WITH_FLOOR = 4;
  static final int WITH_INHERITED_FLOOR = 5;
  static final int END = 0;
  static final int KEY = 1;
  static final int ROW = 2;
  static final int SECTION = 3;
  static final int POSITION = 4;

  private final OutputStream out;
  private final ByteBuffer buffer = ByteBuffer.allocate(16 * 1024);
  private final CRC32C checksum = new CRC32C();
  private byte[] afterKey = new byte[0];
  private long space;

  SnapshotWriter(OutputStream out) {
    this.out = out;
  }

  void header(int keySpace, long clock, Floor floor, @Nullable UUID seed, int version)
      throws IOException {
    buffer.putLong(MAGIC).put((byte) version).putInt(keySpace).putLong(clock);
    if (version >= WITH_FLOOR) {
      buffer.putLong(floor.millis());
    }
    if (version >= WITH_INHERITED_FLOOR) {
      buffer.putLong(floor.cluster()).putLong(floor.inherited());
    }
    buffer.put((byte) (seed == null ? 0 : 1));
    if (seed != null) {
      buffer.putLong(seed.getMostSignificantBits()).putLong(seed.getLeastSignificantBits());
    }
    putChecksum();
  }

  void row(byte[] address, byte[] value) throws IOException {
    int name = Layout.nameOffset(address);
    // Spaces follow each other in any order, so an address may be lower than the one before.
    if (Layout.spaceOf(address) != space || Arrays.compareUnsigned(address, afterKey) >= 0) {
      if (Section.numberOf(Layout.spaceOf(address)) != Section.numberOf(space)) {
        putByte(SECTION);
        putByte(Section.numberOf(Layout.spaceOf(address)));
      }
      space = Layout.spaceOf(address);
      afterKey = Layout.afterKey(address);
      if (Section.holdsIds(space)) {
        putByte(POSITION);
        for (int i = Layout.PORTABLE - Long.BYTES; i < Layout.PORTABLE; i++) {
          putByte(address[i]);
        }
      } else {
        putByte(KEY);
        putBytes(address, Layout.KEY, name);
      }
    }
    putByte(ROW);
    putBytes(address, name, address.length);
    putBytes(value, 0, value.length);
  }

  void end() throws IOException {
    putByte(END);
    putChecksum();
    drain();
  }

  private void putChecksum() throws IOException {
    drain();
    buffer.putInt((int) checksum.getValue());
  }

  private void putByte(int value) throws IOException {
    if (!buffer.hasRemaining()) {
      drain();
    }
    buffer.put((byte) value);
  }

  private void putBytes(byte[] bytes, int start, int end) throws IOException {
    int length = end - start;
    int rest = length;
    for (; rest >= 0x80; rest >>>= 7) {
      putByte(rest | 0x80);
    }
    putByte(rest);
    if (length <= buffer.remaining()) {
      buffer.put(bytes, start, length);
    } else {
      drain();
      emit(bytes, start, length);
    }
  }

  private void drain() throws IOException {
    emit(buffer.array(), 0, buffer.position());
    buffer.clear();
  }

  private void emit(byte[] bytes, int start, int length) throws IOException {
    checksum.update(bytes, start, length);
    out.write(bytes, start, length);
  }
}

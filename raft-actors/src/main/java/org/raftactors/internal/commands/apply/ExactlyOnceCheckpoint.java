package org.raftactors.internal.commands.apply;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.once.ExactlyOnceRestore;
import org.raftactors.internal.core.once.ExactlyOnceTable;

/**
 * The table of an {@link ExactlyOnceState} at one entry, as a state machine on disk stores it
 * beside its rows. Its bytes are big-endian: the version (byte), index and term of the entry,
 * {@code knownAfter} and {@code lastIndex} (longs), a byte that is ignored, and the sections of the
 * table's image (int id, int length, bytes) up to the end. The database has the checksum.
 *
 * @param knownAfter the index above which the table knows the entries without effect
 * @param lastIndex the index of the last exactly-once entry
 */
@InternalApi
public record ExactlyOnceCheckpoint(
    LogPosition position, ExactlyOnceTable table, long knownAfter, long lastIndex) {
  private static final byte VERSION = 1;
  private static final int HEADER_BYTES = 2 + 4 * Long.BYTES;

  /** Returns the bytes of the table as it is now. */
  public byte[] encode() {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).put(VERSION);
    header.putLong(position.index()).putLong(position.term());
    header.putLong(knownAfter).putLong(lastIndex).put((byte) 0);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(header.array());
    table.image().writeTo((id, section) -> writeSection(id, section, out));
    return out.toByteArray();
  }

  private static void writeSection(int id, byte[] section, ByteArrayOutputStream out) {
    out.writeBytes(
        ByteBuffer.allocate(2 * Integer.BYTES).putInt(id).putInt(section.length).array());
    out.writeBytes(section);
  }

  /**
   * Reads what {@link #encode} has written.
   *
   * @throws IllegalArgumentException if these are other bytes
   */
  public static ExactlyOnceCheckpoint decode(byte[] stored, ExactlyOnceRestore restore) {
    ByteBuffer in = ByteBuffer.wrap(stored);
    try {
      byte version = in.get();
      if (version != VERSION) {
        throw new IllegalArgumentException(
            "it has version " + version + ", but this release reads version " + VERSION);
      }
      LogPosition position = new LogPosition(in.getLong(), in.getLong());
      long knownAfter = in.getLong();
      long lastIndex = in.getLong();
      var unused = in.get();
      while (in.hasRemaining()) {
        restore.section(in.getInt(), readSection(in));
      }
      return new ExactlyOnceCheckpoint(position, restore.finish(), knownAfter, lastIndex);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("it is cut off after " + stored.length + " bytes", e);
    }
  }

  private static byte[] readSection(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] section = new byte[length];
    in.get(section);
    return section;
  }
}

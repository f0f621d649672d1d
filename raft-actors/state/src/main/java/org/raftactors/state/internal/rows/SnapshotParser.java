package org.raftactors.state.internal.rows;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.Rows;

/** Reads and checks what a {@link SnapshotWriter} has written. */
final class SnapshotParser {

  /**
   * The beginning of a snapshot.
   *
   * @param keySpace the number of partitions of the key space by which the rows are ordered
   * @param clock the partition's clock
   * @param floor the partition's floor
   * @param seed names the detached rows that the snapshot was written from, if there were any
   */
  record Header(int version, int keySpace, long clock, Floor floor, @Nullable UUID seed) {
    boolean allowsTraces() {
      return version >= SnapshotWriter.WITH_INHERITED_FLOOR;
    }
  }

  private final CRC32C checksum = new CRC32C();
  private final DataInputStream in;

  SnapshotParser(InputStream state) {
    in = new DataInputStream(new CheckedInputStream(new BufferedInputStream(state), checksum));
  }

  Header header() throws IOException {
    if (!hasMagic()) {
      throw new SnapshotOfAnotherKindException();
    }
    try {
      int version = in.readUnsignedByte();
      if (version < SnapshotWriter.VERSION || version > SnapshotWriter.WITH_INHERITED_FLOOR) {
        throw new IOException(
            "the snapshot's rows have format version %d, but this release reads only up to version %d"
                .formatted(version, SnapshotWriter.WITH_INHERITED_FLOOR));
      }
      int keySpace = in.readInt();
      long clock = in.readLong();
      long millis = version >= SnapshotWriter.WITH_FLOOR ? in.readLong() : Letter.NO_FLOOR;
      Floor floor =
          version >= SnapshotWriter.WITH_INHERITED_FLOOR
              ? new Floor(millis, in.readLong(), in.readLong())
              : Floor.of(millis);
      UUID seed = in.readBoolean() ? new UUID(in.readLong(), in.readLong()) : null;
      checkSum();
      return new Header(version, keySpace, clock, floor, seed);
    } catch (EOFException e) {
      throw cutShort(e);
    }
  }

  private boolean hasMagic() throws IOException {
    try {
      return in.readLong() == SnapshotWriter.MAGIC;
    } catch (EOFException e) {
      return false;
    }
  }

  /**
   * Gives each row its address in a space. The rows are known to be right only when this returns.
   *
   * @param ordered true if the snapshot has this key space, so that the addresses must ascend
   */
  void rows(KeySpace keySpace, long space, boolean ordered, BiConsumer<byte[], byte[]> rows)
      throws IOException {
    byte[] prefix = null;
    byte[] previous = new byte[0];
    Section section = Section.ROWS;
    try {
      for (int tag = in.readByte(); tag != SnapshotWriter.END; tag = in.readByte()) {
        if (tag == SnapshotWriter.KEY) {
          byte[] key = bytes(Rows.MAX_KEY_BYTES);
          long position = keySpace.position(Text.decode(key, 0, key.length));
          prefix = Layout.prefix(section.of(space), position, key);
        } else if (tag == SnapshotWriter.POSITION && Section.OF_IDS.contains(section)) {
          prefix = Layout.prefix(section.of(space), in.readLong());
        } else if (tag == SnapshotWriter.SECTION) {
          section =
              Section.numbered(in.readByte()).orElseThrow(() -> damaged("a section is unknown"));
          prefix = null;
        } else if (tag == SnapshotWriter.ROW && prefix != null) {
          byte[] address = Layout.join(prefix, bytes(Rows.MAX_NAME_BYTES));
          if (ordered && !Layout.isBefore(previous, address)) {
            throw damaged("they are out of order");
          }
          rows.accept(address, bytes(Rows.MAX_VALUE_BYTES));
          previous = address;
        } else {
          throw damaged("an item has the unexpected type " + tag);
        }
      }
      checkSum();
    } catch (EOFException e) {
      throw cutShort(e);
    }
    if (in.read() >= 0) { // also lets the stream make its last check
      throw damaged("bytes follow their end");
    }
  }

  private byte[] bytes(int most) throws IOException {
    int length = 0;
    int part = 0x80;
    for (int shift = 0; shift < 28 && part >= 0x80; shift += 7) {
      part = in.readUnsignedByte();
      length |= (part & 0x7f) << shift;
    }
    if (part >= 0x80 || length > most) {
      throw damaged("a length is above " + most);
    }
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    return bytes;
  }

  private void checkSum() throws IOException {
    int computed = (int) checksum.getValue();
    if (in.readInt() != computed) {
      throw damaged("their checksum is wrong");
    }
  }

  private static IOException cutShort(EOFException cause) {
    IOException failure = damaged("they end too early");
    failure.initCause(cause);
    return failure;
  }

  private static IOException damaged(String problem) {
    return new IOException("the snapshot's rows are damaged: " + problem);
  }
}

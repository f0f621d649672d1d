package org.raftactors.state.internal.rows;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The keys of the database's entries, which are called addresses here to tell them from the keys of
 * the application. Numbers are big-endian.
 *
 * <pre>
 * result: 0x00, persistence id, 0xff, index (8 bytes)
 * record: 0x01, persistence id
 * row:    0x02, space (8 bytes), position (8), length of the key (4), key, name
 * </pre>
 *
 * <p>The value of a result is the encoded {@code Outcome} of an exactly-once request. The result
 * with the index 0 is an {@code ExactlyOnceCheckpoint} instead. The value of a record is a {@link
 * ReplicaRecord}, and that of a row is what the application's codec has written. A <i>space</i> is
 * a number that keeps the rows of different replicas apart. Its four highest bits name a {@link
 * Section}.
 *
 * <p>A record is written in the same atomic batch as the rows and results that it describes. Each
 * opening of the database deletes the rows and results that no record names.
 */
final class Layout {

  /** The offset from which a row's address is the same on every replica. */
  static final int PORTABLE = 17;

  /** The offset of the key in a row's address. */
  static final int KEY = PORTABLE + Integer.BYTES;

  private static final byte RESULT = 0;
  private static final byte RECORD = 1;
  private static final byte ROW = 2;

  /** Each write looks at its address several times, and a buffer for that would be allocated. */
  private static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private Layout() {}

  static byte[] resultsStart() {
    return new byte[] {RESULT};
  }

  /** Gives the bytes that the addresses of a replica's results begin with. No text has 0xff. */
  static byte[] results(String replica) {
    return join(join(resultsStart(), Text.encode(replica)), new byte[] {-1});
  }

  static byte[] result(byte[] prefix, long index) {
    return ByteBuffer.allocate(prefix.length + Long.BYTES).put(prefix).putLong(index).array();
  }

  static byte[] afterResults(byte[] prefix) {
    return result(prefix, -1);
  }

  static long indexOfResult(byte[] address) {
    return ByteBuffer.wrap(address).getLong(address.length - Long.BYTES);
  }

  static String replicaOfResult(byte[] address) {
    return Text.decode(address, 1, address.length - Long.BYTES - 1);
  }

  static byte[] recordsStart() {
    return new byte[] {RECORD};
  }

  /** Gives the lowest address of all rows, which is also the end of the records. */
  static byte[] rowsStart() {
    return new byte[] {ROW};
  }

  static byte[] rowsEnd() {
    return new byte[] {ROW + 1};
  }

  static byte[] record(String replica) {
    return join(recordsStart(), Text.encode(replica));
  }

  static String replicaOf(byte[] record) {
    return Text.decode(record, 1, record.length);
  }

  /** Gives the lowest address of the rows at a position. */
  static byte[] start(long space, long position) {
    return ByteBuffer.allocate(PORTABLE).put(ROW).putLong(space).putLong(position).array();
  }

  /** Gives the lowest address after the rows at a position. */
  static byte[] end(long space, long position) {
    return start(position == -1 ? space + 1 : space, position + 1);
  }

  /** Gives the bytes that the addresses of all rows of a key begin with. */
  static byte[] prefix(long space, long position, byte[] key) {
    byte[] prefix = new byte[KEY + key.length];
    WORD.set(prefix, KEY - Long.BYTES, (long) key.length); // The position covers its upper half.
    prefix[0] = ROW;
    WORD.set(prefix, 1, space);
    WORD.set(prefix, 1 + Long.BYTES, position);
    System.arraycopy(key, 0, prefix, KEY, key.length);
    return prefix;
  }

  /** The same for the request ids at a position. */
  static byte[] prefix(long space, long position) {
    return prefix(space, position, new byte[0]);
  }

  /** Gives the lowest address after all rows of the key that an address or a prefix belongs to. */
  static byte[] afterKey(byte[] address) {
    byte[] end = Arrays.copyOf(address, nameOffset(address));
    end[end.length - 1]++; // never 0xff, see Text
    return end;
  }

  /** Gives the lowest address after an address. */
  static byte[] after(byte[] address) {
    return Arrays.copyOf(address, address.length + 1);
  }

  static int nameOffset(byte[] address) {
    return KEY + ByteBuffer.wrap(address).getInt(PORTABLE);
  }

  static String keyOf(byte[] address) {
    return Text.decode(address, KEY, nameOffset(address));
  }

  static long spaceOf(byte[] address) {
    return (long) WORD.get(address, 1);
  }

  static long positionOf(byte[] address) {
    return (long) WORD.get(address, 1 + Long.BYTES);
  }

  static byte[] join(byte[] prefix, byte[] name) {
    byte[] address = Arrays.copyOf(prefix, prefix.length + name.length);
    System.arraycopy(name, 0, address, prefix.length, name.length);
    return address;
  }

  /** Orders addresses as the database does. The first two words decide between most rows. */
  static int compare(byte[] address, byte[] other) {
    int quick = Math.min(2 * Long.BYTES, Math.min(address.length, other.length));
    for (int at = 0; at + Long.BYTES <= quick; at += Long.BYTES) {
      long word = (long) WORD.get(address, at);
      long otherWord = (long) WORD.get(other, at);
      if (word != otherWord) {
        return Long.compareUnsigned(word, otherWord);
      }
    }
    return Arrays.compareUnsigned(address, other);
  }

  static boolean isBefore(byte[] address, byte[] other) {
    return compare(address, other) < 0;
  }
}

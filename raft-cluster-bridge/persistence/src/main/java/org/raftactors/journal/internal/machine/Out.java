package org.raftactors.journal.internal.machine;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.apache.pekko.util.ByteString;

/**
 * Writes the fields of the journal's stored formats. {@link In} reads them.
 *
 * <p>A number has seven bits in each byte, the lowest bits first. A text is its length and its
 * bytes in UTF-8, and a list is its size and its elements. A fixed number has eight bytes in
 * big-endian order, and an id is two fixed numbers. Commands, queries, answers and other values
 * that have a codec of {@link In#codec} begin with the version 1.
 */
public final class Out {

  private byte[] bytes = new byte[64];
  private int length;

  /** Writes a number in as few bytes as its size needs; a negative number takes ten. */
  public Out number(long value) {
    makeRoom(10);
    long rest = value;
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      bytes[length++] = (byte) (rest | 0x80);
    }
    bytes[length++] = (byte) rest;
    return this;
  }

  /** Writes eight bytes, which sort as the numbers from zero upwards do. */
  public Out fixed(long value) {
    makeRoom(Long.BYTES);
    ByteBuffer.wrap(bytes, length, Long.BYTES).putLong(value);
    length += Long.BYTES;
    return this;
  }

  /** Writes a truth value. */
  public Out flag(boolean value) {
    return number(value ? 1 : 0);
  }

  /** Writes a text with its length. */
  public Out text(String value) {
    byte[] text = value.getBytes(StandardCharsets.UTF_8);
    number(text.length).makeRoom(text.length);
    System.arraycopy(text, 0, bytes, length, text.length);
    length += text.length;
    return this;
  }

  /** Writes bytes with their length. */
  public Out bytes(ByteString value) {
    number(value.size());
    makeRoom(value.size());
    length += value.copyToArray(bytes, length, value.size());
    return this;
  }

  Out id(UUID value) {
    return fixed(value.getMostSignificantBits()).fixed(value.getLeastSignificantBits());
  }

  Out slices(BitSet value) {
    return bytes(ByteString.fromArrayUnsafe(value.toByteArray()));
  }

  <T> Out list(List<T> values, BiConsumer<Out, T> writer) {
    number(values.size());
    values.forEach(value -> writer.accept(this, value));
    return this;
  }

  /** Gives what has been written. */
  public byte[] toArray() {
    return Arrays.copyOf(bytes, length);
  }

  private void makeRoom(int more) {
    if (bytes.length - length < more) {
      bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + more + 64));
    }
  }
}

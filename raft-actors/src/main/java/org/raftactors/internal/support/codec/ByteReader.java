package org.raftactors.internal.support.codec;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.raftactors.internal.core.log.Payload;

/**
 * Reads one message, little-endian, from an array that belongs to it. Every length and count is
 * held against what is left before anything is allocated for it.
 */
final class ByteReader {

  private final String what;
  private final byte[] bytes;
  private final ByteBuffer buffer;
  private final int version;

  /**
   * Starts to read. What a release has written is read by every later one, so the oldest version of
   * a format stays.
   *
   * @param what names the format in errors
   * @param bytes the whole message
   * @param oldest the oldest version that is understood
   * @param newest the newest one
   */
  ByteReader(String what, byte[] bytes, int oldest, int newest) {
    this.what = what;
    this.bytes = bytes;
    this.buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    this.version = getByte() & 0xff;
    if (version < oldest || version > newest) {
      throw new DecodeException(
          what
              + " has format version "
              + version
              + ", this release reads "
              + (oldest == newest ? "version " + newest : "versions " + oldest + " to " + newest));
    }
  }

  /** The version that the message has. */
  int version() {
    return version;
  }

  byte[] array() {
    return bytes;
  }

  int position() {
    return buffer.position();
  }

  int remaining() {
    return buffer.remaining();
  }

  byte getByte() {
    need(1);
    return buffer.get();
  }

  int getInt() {
    need(4);
    return buffer.getInt();
  }

  long getLong() {
    need(8);
    return buffer.getLong();
  }

  /** A number that is never below a bound in a message of ours. */
  long getLongAtLeast(long min, String name) {
    long value = getLong();
    if (value < min) {
      throw malformed(name + " is " + value + ", below " + min);
    }
    return value;
  }

  boolean getBoolean() {
    byte value = getByte();
    if (value != 0 && value != 1) {
      throw malformed("flag is " + value + ", neither 0 nor 1");
    }
    return value == 1;
  }

  /**
   * A count of things that follow.
   *
   * @param name of the things
   * @param minBytes minimum size of each of them in bytes
   * @return a count for which there is enough left
   */
  int getCount(String name, int minBytes) {
    return getCount("", name, minBytes);
  }

  /** Joins the words only for an error, because this runs for each field of each request. */
  private int getCount(String unit, String name, int minBytes) {
    int count = getInt();
    if (count < 0 || (long) count * minBytes > buffer.remaining()) {
      throw malformed(
          count
              + " "
              + unit
              + name
              + " of "
              + minBytes
              + " bytes or more do not fit into what is left");
    }
    return count;
  }

  long[] getLongs(String name) {
    long[] values = new long[getCount(name, 8)];
    for (int i = 0; i < values.length; i++) {
      values[i] = buffer.getLong();
    }
    return values;
  }

  byte[] getBytes(String name) {
    byte[] copy = new byte[getCount("bytes of ", name, 1)];
    buffer.get(copy);
    return copy;
  }

  String getText(String name) {
    int length = getCount("bytes of ", name, 1);
    String text =
        length == 0 ? "" : new String(bytes, buffer.position(), length, StandardCharsets.UTF_8);
    skip(length);
    return text;
  }

  void skip(int length) {
    need(length);
    buffer.position(buffer.position() + length);
  }

  /** Compares the checksum that stands here with everything before it. */
  void checkHeader() {
    int expected = Payload.checksum(bytes, 0, buffer.position());
    if (getInt() != expected) {
      throw malformed("its checksum does not fit");
    }
  }

  /** Tells if the last bytes are the checksum of everything before them. */
  boolean endsWithItsChecksum() {
    int length = bytes.length - Integer.BYTES;
    if (length < 0) {
      return false;
    }
    return buffer.getInt(length) == Payload.checksum(bytes, 0, length);
  }

  DecodeException malformed(String problem) {
    return new DecodeException(
        what
            + " is malformed at byte "
            + buffer.position()
            + " of "
            + bytes.length
            + ": "
            + problem);
  }

  private void need(int count) {
    if (count < 0 || buffer.remaining() < count) {
      throw malformed("cut off, " + count + " more bytes expected");
    }
  }
}

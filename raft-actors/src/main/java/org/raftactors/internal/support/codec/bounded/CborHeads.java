package org.raftactors.internal.support.codec.bounded;

import org.jspecify.annotations.Nullable;

/**
 * Reads the heads of CBOR items without Jackson's parser. A head has the kind of its item and a
 * number, which is the value of an integer, or the length of a text or a container.
 */
public final class CborHeads {

  public static final int BYTES = 2;
  public static final int TEXT = 3;
  static final int ARRAY = 4;
  static final int MAP = 5;
  static final int TAG = 6;

  private static final int NEGATIVE = 1;
  private static final int ARGUMENT = 0x1f;
  private static final int ONE_BYTE = 24;
  private static final int EIGHT_BYTES = 27;

  private CborHeads() {}

  public static int kindOf(byte head) {
    return (head & 0xff) >>> 5;
  }

  /** Is false at the beginning and the end of an item in pieces, and for a head that is no CBOR. */
  public static boolean hasNumber(byte head) {
    return (head & ARGUMENT) <= EIGHT_BYTES;
  }

  /** Returns the number of bytes of the head that begins with this byte. */
  public static int sizeOf(byte head) {
    int argument = head & ARGUMENT;
    return argument < ONE_BYTE || argument > EIGHT_BYTES ? 1 : 1 + (1 << (argument - ONE_BYTE));
  }

  /** The whole head must be there. A number that exceeds a long comes out negative. */
  public static long numberAt(byte[] bytes, int at) {
    int size = sizeOf(bytes[at]);
    long number = size == 1 ? bytes[at] & ARGUMENT : 0;
    for (int i = 1; i < size; i++) {
      number = number << 8 | (bytes[at + i] & 0xff);
    }
    return number;
  }

  /**
   * Reads a value that is only a number, as many rows are, which is faster than setting up a
   * parser. Returns null unless the bytes are exactly one integer that a long can hold.
   */
  public static @Nullable Long readLong(byte[] bytes, int offset, int length) {
    if (length == 0) {
      return null;
    }
    byte head = bytes[offset];
    if (kindOf(head) > NEGATIVE || !hasNumber(head) || length != sizeOf(head)) {
      return null;
    }
    long number = numberAt(bytes, offset);
    if (number < 0) {
      return null;
    }
    return kindOf(head) == NEGATIVE ? -1 - number : number;
  }
}

package org.raftactors.internal.support.codec.cbor;

import org.jspecify.annotations.Nullable;

/** Reads a value that is only a number, as many rows are, without setting up Jackson's parser. */
public final class CborLongs {

  private static final int NEGATIVE = 1;
  private static final int ARGUMENT = 0x1f;
  private static final int ONE_BYTE = 24;
  private static final int EIGHT_BYTES = 27;

  private CborLongs() {}

  /** Returns null unless the bytes are exactly one integer that a long can hold. */
  public static @Nullable Long read(byte[] bytes, int offset, int length) {
    if (length == 0) {
      return null;
    }
    int kind = (bytes[offset] & 0xff) >>> 5;
    int argument = bytes[offset] & ARGUMENT;
    if (kind > NEGATIVE || argument > EIGHT_BYTES) {
      return null;
    }
    int size = argument < ONE_BYTE ? 0 : 1 << (argument - ONE_BYTE);
    if (length != 1 + size) {
      return null;
    }
    long value = size == 0 ? argument : 0;
    for (int i = 1; i <= size; i++) {
      value = value << 8 | (bytes[offset + i] & 0xff);
    }
    if (value < 0) {
      return null;
    }
    return kind == NEGATIVE ? -1 - value : value;
  }
}

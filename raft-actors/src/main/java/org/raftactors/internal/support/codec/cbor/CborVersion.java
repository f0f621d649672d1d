package org.raftactors.internal.support.codec.cbor;

import java.nio.ByteBuffer;

/**
 * The version of the form in which a value was written: a CBOR tag before it, whose number is the
 * letters RA and the version. Version 1 has none.
 */
public final class CborVersion {

  /** That of a class which has not changed yet. */
  public static final int FIRST = 1;

  private static final int LAST = 0xffff;
  private static final byte TAG_OF_FOUR_BYTES = (byte) 0xda;
  private static final int HEADER_BYTES = 1 + 4;
  private static final int LETTERS = 'R' << 8 | 'A';

  private CborVersion() {}

  public static void check(int version) {
    if (version < FIRST || version > LAST) {
      throw new IllegalArgumentException(
          "currentVersion = " + version + ": must be from " + FIRST + " to " + LAST);
    }
  }

  public static byte[] mark(byte[] cbor, int version) {
    if (version == FIRST) {
      return cbor;
    }
    return ByteBuffer.allocate(HEADER_BYTES + cbor.length)
        .put(TAG_OF_FOUR_BYTES)
        .putInt(LETTERS << 16 | version)
        .put(cbor)
        .array();
  }

  public static int of(byte[] bytes, int offset, int length) {
    if (length < HEADER_BYTES || bytes[offset] != TAG_OF_FOUR_BYTES) {
      return FIRST;
    }
    int tag = ByteBuffer.wrap(bytes, offset + 1, Integer.BYTES).getInt();
    int version = tag & LAST;
    return tag >>> 16 == LETTERS && version > FIRST ? version : FIRST;
  }

  public static int headerBytes(int version) {
    return version == FIRST ? 0 : HEADER_BYTES;
  }
}

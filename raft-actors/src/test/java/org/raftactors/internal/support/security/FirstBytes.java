package org.raftactors.internal.support.security;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;

/** Generates what a wrong or broken client may send first on a connection. */
public final class FirstBytes {

  private static final int[] RECORD_LENGTHS = {
    0, 1, 16_384, 16_640, 16_641, 18_432, 18_433, 18_708, 18_709, 20_000, 33_000, 65_535
  };

  private FirstBytes() {}

  /** Returns noise, or a valid beginning that is cut off, changed or followed by other bytes. */
  public static byte[] damaged(byte[] valid, Random random) {
    byte[] bytes = new byte[valid.length + 5 + (random.nextBoolean() ? 70_000 : 50)];
    if (random.nextBoolean()) {
      random.nextBytes(bytes);
    }
    int kind = random.nextInt(6);
    if (kind > 1) {
      System.arraycopy(valid, 0, bytes, 0, valid.length);
    }
    switch (kind) {
      case 0 -> bytes[0] = (byte) random.nextInt();
      case 1 -> putRecordHeader(bytes, 0, random);
      case 2 -> putRecordHeader(bytes, valid.length, random);
      case 3 -> bytes[random.nextInt(Math.min(12, valid.length))] = (byte) random.nextInt();
      case 4 -> bytes[random.nextInt(valid.length)] ^= (byte) (1 << random.nextInt(8));
      default -> bytes = Arrays.copyOf(bytes, random.nextInt(valid.length + 5));
    }
    return bytes;
  }

  private static void putRecordHeader(byte[] bytes, int position, Random random) {
    ByteBuffer.wrap(bytes)
        .position(position)
        .put(new byte[] {(byte) (20 + random.nextInt(5)), 3, 3})
        .putShort((short) RECORD_LENGTHS[random.nextInt(RECORD_LENGTHS.length)]);
  }
}

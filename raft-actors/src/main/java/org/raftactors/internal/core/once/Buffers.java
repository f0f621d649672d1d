package org.raftactors.internal.core.once;

import java.nio.ByteBuffer;

/** Reads from a buffer without believing the lengths in it. */
final class Buffers {
  private Buffers() {}

  static int available(ByteBuffer in, int length) {
    if (length < 0 || length > in.remaining()) {
      throw new IllegalArgumentException(
          "a length of " + length + " stands where " + in.remaining() + " bytes are left");
    }
    return length;
  }

  static byte[] take(ByteBuffer in, int length) {
    byte[] bytes = new byte[available(in, length)];
    in.get(bytes);
    return bytes;
  }

  static void requireEnd(ByteBuffer in) {
    if (in.hasRemaining()) {
      throw new IllegalArgumentException(in.remaining() + " bytes follow the end");
    }
  }
}

package org.raftactors.s3.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;

/** A stream of any size that can be read only once. Each of its blocks names its own position. */
final class Generated extends InputStream {

  private static final int BLOCK = 4096;

  private final byte[] block = new byte[BLOCK];
  private final long size;
  private long position;

  Generated(long size) {
    this.size = size;
    new Random(1).nextBytes(block);
  }

  static byte[] bytes(int size) throws IOException {
    return new Generated(size).readAllBytes();
  }

  /** Reads and closes a stream, which must be equal to a generated stream of that size. */
  static void assertEqual(InputStream actual, long size) throws IOException {
    InputStream expected = new Generated(size);
    byte[] wanted = new byte[1 << 20];
    byte[] found = new byte[wanted.length];
    try (actual) {
      for (long at = 0; at <= size; at += wanted.length) {
        int length = expected.readNBytes(wanted, 0, wanted.length);
        int read = actual.readNBytes(found, 0, found.length);
        assertThat(Arrays.mismatch(wanted, 0, length, found, 0, read))
            .as("first difference after byte %d", at)
            .isEqualTo(-1);
      }
    }
  }

  @Override
  public int read() {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) {
    if (position == size) {
      return -1;
    }
    int from = (int) (position % BLOCK);
    int count = (int) Math.min(Math.min(length, BLOCK - from), size - position);
    ByteBuffer.wrap(block).putLong(position - from);
    System.arraycopy(block, from, bytes, offset, count);
    position += count;
    return count;
  }
}

package org.raftactors.internal.core.once;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The results of a list of commands as one: length (int) and bytes of each. */
public final class ResultList {
  private ResultList() {}

  /**
   * {@return the results as one}
   *
   * @param results the encoded result of each command
   */
  public static byte[] encode(List<byte[]> results) {
    long size = 0;
    for (byte[] result : results) {
      size += (long) Integer.BYTES + result.length;
    }
    ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(size));
    for (byte[] result : results) {
      out.putInt(result.length).put(result);
    }
    return out.array();
  }

  /**
   * {@return the encoded result of each command}
   *
   * @param bytes the results as one
   * @throws IllegalArgumentException if they are malformed
   */
  public static List<byte[]> decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    List<byte[]> results = new ArrayList<>();
    while (in.remaining() >= Integer.BYTES) {
      results.add(Buffers.take(in, in.getInt()));
    }
    Buffers.requireEnd(in);
    return results;
  }
}

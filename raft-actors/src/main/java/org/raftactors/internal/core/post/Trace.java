package org.raftactors.internal.core.post;

import java.nio.ByteBuffer;

/**
 * Names a sampled span, as the W3C's header {@code traceparent} does. It travels beside a command,
 * and counts towards no hash, weight or limit.
 *
 * <p>It is stored in 25 bytes: the ids of the trace (16) and the span (8), and their flags (1). It
 * is left out where it could make a message exceed a frame, or a record exceed its limit.
 *
 * @param high the first half of the trace's id
 * @param low its second half
 */
public record Trace(long high, long low, long span, byte flags) {

  public static final int BYTES = 3 * Long.BYTES + 1;

  public static Trace read(byte[] bytes, int offset) {
    ByteBuffer in = ByteBuffer.wrap(bytes, offset, BYTES);
    return new Trace(in.getLong(), in.getLong(), in.getLong(), in.get());
  }

  public byte[] encode() {
    return ByteBuffer.allocate(BYTES).putLong(high).putLong(low).putLong(span).put(flags).array();
  }
}

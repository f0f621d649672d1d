package org.raftactors.internal.core.post;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.step.StepBound;

/**
 * Asks a replica which of a client's watched keys have changed. It travels as the query of a read,
 * so it takes every way that reads take. Each request replaces the earlier requests of its watch.
 * The hash of a key is its position in a key space of one partition.
 *
 * <p>Its bytes are the prefix of a {@link Packet}, the byte 127, the three numbers (long), the flag
 * (byte), and both lists, each as its size (int) and its hashes (long).
 *
 * @param watch the id from the first answer; 0 opens a new watch
 * @param number grows with each request of the watch
 * @param heard the number of the last request whose answer the client has handled
 * @param waits true if the answer may wait until a key has changed
 * @param added the hashes of keys to watch. Each counts as changed, so the client reads it once the
 *     replica is sure to report all later changes.
 * @param removed the hashes of keys to watch no longer
 */
public record WatchRequest(
    long watch, long number, long heard, boolean waits, List<Long> added, List<Long> removed) {

  /** So many hashes fit the smallest frame of remoting. */
  public static final StepBound MOST_KEYS = new StepBound("keys in a message of a watch", 2048, 2);

  static final int HEAD = Packet.PREFIX.length + 1;

  private static final byte KIND = 127;

  /** Returns the request that ends a watch. */
  public static WatchRequest closing(long watch) {
    return new WatchRequest(watch, Long.MAX_VALUE, 0, false, List.of(), List.of());
  }

  public boolean closes() {
    return number == Long.MAX_VALUE;
  }

  /** Tells whether the bytes of a query or of an answer belong to a watch. */
  public static boolean isIn(Payload query) {
    return query.length() > HEAD
        && query.bytes()[query.offset() + HEAD - 1] == KIND
        && Packet.isQuery(query.bytes(), query.offset(), query.length());
  }

  public byte[] encode() {
    ByteBuffer out = begin(3 * Long.BYTES + 1 + sizeOf(added) + sizeOf(removed));
    out.putLong(watch).putLong(number).putLong(heard).put((byte) (waits ? 1 : 0));
    return put(put(out, added), removed).array();
  }

  /** Decodes a query, or throws an {@link IllegalArgumentException}. */
  public static WatchRequest decode(Payload query) {
    ByteBuffer in = bodyOf(query);
    try {
      return new WatchRequest(
          in.getLong(), in.getLong(), in.getLong(), in.get() == 1, hashes(in), hashes(in));
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("the request of a watch is malformed", e);
    }
  }

  static ByteBuffer begin(int size) {
    return ByteBuffer.allocate(HEAD + size).put(Packet.PREFIX).put(KIND);
  }

  static ByteBuffer bodyOf(Payload bytes) {
    if (!isIn(bytes)) {
      throw new IllegalArgumentException(bytes.length() + " bytes are no message of a watch");
    }
    return ByteBuffer.wrap(bytes.bytes(), bytes.offset() + HEAD, bytes.length() - HEAD);
  }

  static int sizeOf(List<Long> hashes) {
    return Integer.BYTES + Long.BYTES * hashes.size();
  }

  static ByteBuffer put(ByteBuffer out, List<Long> hashes) {
    out.putInt(hashes.size());
    hashes.forEach(out::putLong);
    return out;
  }

  static List<Long> hashes(ByteBuffer in) {
    List<Long> hashes = new ArrayList<>();
    for (long left = Integer.toUnsignedLong(in.getInt()); left > 0; left--) {
      hashes.add(in.getLong());
    }
    return hashes;
  }
}

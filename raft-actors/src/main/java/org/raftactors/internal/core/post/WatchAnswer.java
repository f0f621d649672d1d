package org.raftactors.internal.core.post;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import org.raftactors.internal.core.log.Payload;

/**
 * The answer to a {@link WatchRequest}. Its bytes begin as those of a request do, and go on with
 * the state (byte), the id (long) and the list.
 *
 * @param watch the id of the watch
 * @param changed the hashes of keys whose rows may have changed
 */
public record WatchAnswer(State state, long watch, List<Long> changed) {

  /** The ordinal is part of the format. */
  public enum State {
    /** The replica has the watch, and has noted every change since its beginning. */
    OPEN,
    /** The replica does not have the watch, so it may have missed changes. */
    GONE,
    /** The replica has no watch for the client, because it does not record or has no room. */
    REFUSED
  }

  public static final WatchAnswer GONE = new WatchAnswer(State.GONE, 0, List.of());
  public static final WatchAnswer REFUSED = new WatchAnswer(State.REFUSED, 0, List.of());

  @SuppressWarnings("EnumOrdinal")
  public byte[] encode() {
    ByteBuffer out = WatchRequest.begin(1 + Long.BYTES + WatchRequest.sizeOf(changed));
    return WatchRequest.put(out.put((byte) state.ordinal()).putLong(watch), changed).array();
  }

  /** Decodes an answer, or throws an {@link IllegalArgumentException}. */
  @SuppressWarnings("EnumOrdinal")
  public static WatchAnswer decode(byte[] bytes) {
    ByteBuffer in = WatchRequest.bodyOf(Payload.of(bytes));
    try {
      return new WatchAnswer(State.values()[in.get()], in.getLong(), WatchRequest.hashes(in));
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("the answer of a watch is malformed", e);
    }
  }
}

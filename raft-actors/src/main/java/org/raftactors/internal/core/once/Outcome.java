package org.raftactors.internal.core.once;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.LogEntry;

/**
 * The outcome of applying an {@link ExactlyOnceEntry}.
 *
 * @param kind its meaning
 * @param result the encoded result with {@link Kind#RESULT}, the encoded reason with a refusal (see
 *     {@link Kind#ROLLED_BACK}), otherwise null; not to be changed
 * @param index index of the entry that had the effect, which may be an earlier copy; 0 if there is
 *     none, or it is not known any more
 * @param term term of that entry, or 0
 */
@SuppressWarnings("ArrayRecordComponent") // shared with the table
public record Outcome(Kind kind, byte @Nullable [] result, long index, long term) {

  static final int HEADER_BYTES = 1 + 2 * Long.BYTES;

  /** The meaning of an outcome. The code is part of the format on disk and on the wire. */
  public enum Kind {
    /** The commands were applied, now or before. */
    RESULT(0),
    /** The commands were applied, but this replica does not have their result. */
    LOST(1),
    /** No copy of a request that is still open was applied, and none will be. */
    NEVER(2),
    /** This copy was not applied; another may be. */
    EARLY(3),
    /** The lane is gone with all it knew, or the ticket expired and is never applied. */
    EXPIRED(4),
    /** This copy was not applied, since the table is at one of its bounds. */
    FULL(5),
    /** A lane was opened, whose id has the outcome's index. */
    OPENED(6),
    /** The lane is closed, the ticket was prepared, or the timer was set or cancelled. */
    DONE(7),
    /**
     * The ticket was rolled back. If the outcome has a result, the state machine has refused the
     * commands, and has rolled their changes back. The result then holds the {@link Refusal}.
     */
    ROLLED_BACK(8),
    /** The id belongs to another request. The index is as {@link Fingerprints#mismatch} says. */
    MISMATCH(9),
    /** The ticket or id is unknown or forgotten, or the timer is not pending. */
    ABSENT(10),
    /** The entry cannot be read, and has no effect on any replica. */
    MALFORMED(11);

    private static final List<Kind> ALL = List.of(values());

    private final byte code;

    Kind(int code) {
      this.code = (byte) code;
    }

    /** {@return code of the kind on disk and on the wire} */
    public byte code() {
      return code;
    }

    /**
     * {@return the kind that has a code}
     *
     * @param code the code
     * @throws IllegalArgumentException if there is none
     */
    public static Kind of(int code) {
      for (Kind kind : ALL) {
        if (kind.code == code) {
          return kind;
        }
      }
      throw new IllegalArgumentException("the outcome " + code + " is unknown");
    }
  }

  /**
   * Checks that the result fits the kind.
   *
   * @param kind its meaning
   * @param result the encoded result with {@link Kind#RESULT}, the encoded reason with a refusal
   *     (see {@link Kind#ROLLED_BACK}), otherwise null; not to be changed
   * @param index index of the entry that had the effect, which may be an earlier copy; 0 if there
   *     is none, or it is not known any more
   * @param term term of that entry, or 0
   */
  public Outcome {
    boolean refusal = kind == Kind.ROLLED_BACK && result != null && result.length == Refusal.BYTES;
    if (!refusal && (kind == Kind.RESULT) != (result != null)) {
      throw new IllegalArgumentException(
          kind + (result == null ? " needs a result" : " has no result"));
    }
  }

  /**
   * {@return an outcome that names no entry}
   *
   * @param kind any but {@link Kind#RESULT}
   */
  public static Outcome of(Kind kind) {
    return new Outcome(kind, null, 0, 0);
  }

  static Outcome at(Kind kind, LogEntry entry) {
    return new Outcome(kind, null, entry.index(), entry.term());
  }

  /** {@return kind (byte), index and term (longs), and the result up to the end} */
  public byte[] encode() {
    return writeTo(ByteBuffer.allocate(HEADER_BYTES + resultBytes())).array();
  }

  ByteBuffer writeTo(ByteBuffer out) {
    out.put(kind.code()).putLong(index).putLong(term);
    return result == null ? out : out.put(result);
  }

  /**
   * {@return the outcome that was encoded}
   *
   * @param bytes as {@link #encode} gave them
   * @throws IllegalArgumentException if they are malformed
   */
  public static Outcome decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    Buffers.available(in, HEADER_BYTES);
    Kind kind = Kind.of(in.get());
    long index = in.getLong();
    long term = in.getLong();
    boolean refusal = kind == Kind.ROLLED_BACK && in.remaining() == Refusal.BYTES;
    byte[] result = kind == Kind.RESULT || refusal ? Buffers.take(in, in.remaining()) : null;
    Buffers.requireEnd(in);
    return new Outcome(kind, result, index, term);
  }

  /** {@return the size of the result, 0 without one} */
  public int resultBytes() {
    return result == null ? 0 : result.length;
  }

  Outcome withoutEntry() {
    return new Outcome(kind, result, 0, 0);
  }

  Outcome withoutResult() {
    return kind == Kind.RESULT ? new Outcome(Kind.LOST, null, index, term) : this;
  }

  /** True if the state machine has refused the commands. */
  boolean isRefusal() {
    return kind == Kind.ROLLED_BACK && result != null;
  }

  @Override
  public boolean equals(@Nullable Object object) {
    return object instanceof Outcome other
        && kind == other.kind
        && index == other.index
        && term == other.term
        && Arrays.equals(result, other.result);
  }

  @Override
  public int hashCode() {
    return Objects.hash(kind.code(), index, term, Arrays.hashCode(result));
  }

  @Override
  public String toString() {
    return kind
        + (result == null ? "" : " " + result.length + "B")
        + (index == 0 ? "" : " at " + index);
  }
}

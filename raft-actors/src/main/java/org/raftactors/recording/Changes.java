package org.raftactors.recording;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects what the commands of one entry change. A change names a key and a row, and never an
 * address, which differs between replicas. It is the code of its kind (byte) and two fields. Each
 * field begins with its length, which has seven bits in a byte, the lowest bits first.
 */
public final class Changes {

  /** The kinds of changes. Their order gives their codes, so a new kind comes last. */
  public enum Kind {
    /** The key to which the following changes belong. */
    KEY,
    /** The name and the value of a row. */
    PUT,
    /** The name of a row. */
    DELETE,
    /** The first name, and the exclusive end, which is empty for the end of the key. */
    DELETE_RANGE,
    /** The target's key and the command of a message. */
    SEND,
    /** The new value of the partition's clock (long). */
    CLOCK,
    /** The name of a scheduled command, and its time (long) and bytes, or nothing to cancel it. */
    SCHEDULE
  }

  /** Takes each change other than {@link Kind#KEY}. */
  public interface Visitor {
    void visit(Kind kind, byte[] key, byte[] first, byte[] second);
  }

  /** An entry has produced more than a record can hold. */
  public static final class OutcomeTooLargeException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    public OutcomeTooLargeException() {
      this(null);
    }

    /** The cause names the one value that is too large by itself. */
    public OutcomeTooLargeException(@Nullable Throwable cause) {
      super(
          "a recorded request may make at most 100,000 changes, which take at most 4 MiB together"
              + " with its results, and 16 MiB together with the request. Their keys may take 16"
              + " MiB, counted once for each row, and twice for each other change. Split the work"
              + " into several requests",
          cause);
    }
  }

  /** The most bytes of the changes and results of an entry. */
  public static final int MAX_BYTES = 4 << 20;

  /** Bounds the heap, where a small change takes many times its bytes. */
  private static final int MAX_CHANGES = 100_000;

  /**
   * A record names a key once, but each row that a replica builds from it has a copy on the heap.
   */
  private static final int MAX_KEY_COPY_BYTES = 16 << 20;

  private static final List<Kind> KINDS = List.of(Kind.values());
  private static final byte[] NONE = new byte[0];

  private final ByteArrayOutputStream out = new ByteArrayOutputStream(96);
  private byte[] key = NONE;
  private long bytes;
  private long keyCopyBytes;
  private int count;

  /** Adds a change, and returns false instead if the entry has changed too much. */
  public boolean add(Kind kind, byte[] ofKey, byte[] first, byte[] second) {
    boolean sameKey = Arrays.equals(key, ofKey);
    bytes += (long) first.length + second.length + (sameKey ? 0 : ofKey.length);
    keyCopyBytes += (kind == Kind.PUT || kind == Kind.DELETE ? 1L : 2L) * ofKey.length;
    if (bytes > MAX_BYTES || keyCopyBytes > MAX_KEY_COPY_BYTES || ++count > MAX_CHANGES) {
      return false;
    } else if (!sameKey) {
      key = ofKey;
      write(Kind.KEY, key, NONE);
    }
    write(kind, first, second);
    return true;
  }

  private void write(Kind kind, byte[] first, byte[] second) {
    out.write(KINDS.indexOf(kind));
    write(first);
    write(second);
  }

  private void write(byte[] field) {
    int left = field.length;
    for (; left > 0x7f; left >>>= 7) {
      out.write(left | 0x80);
    }
    out.write(left);
    out.writeBytes(field);
  }

  /** Returns the changes since the previous call. They begin at the empty key. */
  public byte[] endCommand() {
    byte[] changes = out.toByteArray();
    out.reset();
    key = NONE;
    return changes;
  }

  /**
   * Visits the changes of one command in their order.
   *
   * @throws IllegalArgumentException if they are malformed
   */
  public static void read(byte[] changes, Visitor visitor) {
    byte[] key = NONE;
    for (ByteBuffer in = ByteBuffer.wrap(changes); in.hasRemaining(); ) {
      int code = in.get() & 0xff;
      byte[] first = field(in);
      byte[] second = field(in);
      if (code >= KINDS.size()) {
        throw new IllegalArgumentException("the kind " + code + " of a change is unknown");
      } else if (KINDS.get(code) == Kind.KEY) {
        key = first;
      } else {
        visitor.visit(KINDS.get(code), key, first, second);
      }
    }
  }

  private static byte[] field(ByteBuffer in) {
    int length = 0;
    int part = -1;
    for (int shift = 0; part < 0 && shift < 28 && in.hasRemaining(); shift += 7) {
      part = in.get();
      length |= (part & 0x7f) << shift;
    }
    if (part < 0 || length > in.remaining()) {
      throw new IllegalArgumentException("a recorded change is cut off");
    }
    byte[] field = new byte[length];
    in.get(field);
    return field;
  }
}

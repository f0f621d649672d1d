package org.raftactors.internal.commands.recording;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.internal.support.util.Wtf8;

/**
 * Collects what the commands of one entry change. A change names a key and a row, and never an
 * address, which differs between replicas. It is the code of its kind (byte) and two fields. Each
 * field begins with its length, which has seven bits in a byte, the lowest bits first.
 *
 * <p>The change before a {@link Kind#SEND} may be a {@link Kind#KEY} whose second field has the
 * sender's <i>mark</i> of that pair, as the leader has read it. That only saves the replicas a
 * read. A reader may ignore it. Marks count towards no limit.
 *
 * <p>The changes of a command that sends or calls may begin with its {@link Trace}, which has the
 * code 127 and an empty second field. It counts towards no limit.
 *
 * <p>A {@link Kind#SEND} has the code 126 if its message is applied in the same entry, so that it
 * needs no letter. That needs format level 9.
 */
public final class Changes {

  /** The kinds of changes. Their order gives their codes, so a new kind comes last. */
  public enum Kind {
    /** The key to which the following changes belong, and a mark or nothing. */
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
    /**
     * The name of a scheduled command, and its time (long) and bytes, or nothing to cancel it and
     * the call of that name.
     */
    SCHEDULE,
    /** The id of a call to another system, and the value of its row. */
    CALL
  }

  /** Takes each change other than {@link Kind#KEY}. */
  public interface Visitor {
    void visit(Kind kind, byte[] key, byte[] first, byte[] second);
  }

  /** The same with the mark that stands before the change, which is empty if there is none. */
  public interface MarkVisitor {
    void visit(Kind kind, byte[] key, byte[] first, byte[] second, byte[] mark);
  }

  /**
   * A {@link Kind#SEND} or a {@link Kind#SCHEDULE}.
   *
   * @param name of the target or of the scheduled command
   * @param offset the place of its code in the changes of its command
   */
  @SuppressWarnings("ArrayRecordComponent") // never changed or compared
  public record Later(Kind kind, String key, String name, byte[] value, int offset) {
    public boolean isDueBy(long millis) {
      return kind == Kind.SCHEDULE
          && value.length > 0
          && ByteBuffer.wrap(value).getLong() <= millis;
    }
  }

  /** An entry has produced more than a record can hold. */
  public static final class OutcomeTooLargeException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    /**
     * The log holds this name, and the history looks for it. It stays if the class moves, and is in
     * two parts so that a replacement of the package's name misses it.
     */
    public static final String STORED_NAME =
        "org.raftactors" + ".recording.Changes$OutcomeTooLargeException";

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

  /** The later messages of an entry get no mark once the marks take so many bytes. */
  private static final int ENOUGH_MARK_BYTES = 16 << 10;

  /** The later commands of an entry store no trace once the traces take so many bytes. */
  private static final int ENOUGH_TRACE_BYTES = 16 << 10;

  private static final byte DIRECT_CODE = 126;
  private static final byte TRACE_CODE = 127;
  private static final int TRACE_BYTES = 3 + Trace.BYTES;

  /** Exceeds what the traces and marks of an entry can take. A mark may repeat a long key. */
  public static final int ROOM_FOR_MARKS = 256 << 10;

  private static final List<Kind> KINDS = List.of(Kind.values());
  private static final int KEY_CODE = KINDS.indexOf(Kind.KEY);
  private static final int SEND_CODE = KINDS.indexOf(Kind.SEND);
  private static final int SCHEDULE_CODE = KINDS.indexOf(Kind.SCHEDULE);
  private static final int CALL_CODE = KINDS.indexOf(Kind.CALL);
  private static final byte[] NONE = new byte[0];

  private final ByteArrayOutputStream out = new ByteArrayOutputStream(96);
  private byte[] key = NONE;
  private long bytes;
  private long keyCopyBytes;
  private int count;
  private final boolean withMarks;
  private int markBytes;
  private int traceBytes;
  private boolean sendsOrCalls;
  private boolean expectsDirect;

  /** Collects changes without marks. */
  public Changes() {
    this(false);
  }

  /** Collects marks, too, if the record has {@link #ROOM_FOR_MARKS} beyond {@link #MAX_BYTES}. */
  public Changes(boolean withMarks) {
    this.withMarks = withMarks;
  }

  /** Tells whether the next message may have a mark. */
  public boolean takesMark() {
    return withMarks && markBytes < ENOUGH_MARK_BYTES;
  }

  /** Says whether the following messages within the partition are likely to need no letters. */
  public void expectDirect(boolean expects) {
    expectsDirect = expects;
  }

  public boolean expectsDirect() {
    return expectsDirect;
  }

  /** Returns the number of bytes by which marks and traces have made the changes longer. */
  public int markBytes() {
    return markBytes + traceBytes;
  }

  /** Adds a change, and returns false instead if the entry has changed too much. */
  public boolean add(Kind kind, byte[] ofKey, byte[] first, byte[] second) {
    return add(kind, ofKey, first, second, NONE);
  }

  /** The same with a mark of less than 128 bytes, which is empty unless {@link #takesMark}. */
  public boolean add(Kind kind, byte[] ofKey, byte[] first, byte[] second, byte[] mark) {
    boolean sameKey = Arrays.equals(key, ofKey);
    bytes += (long) first.length + second.length + (sameKey ? 0 : ofKey.length);
    keyCopyBytes += (kind == Kind.PUT || kind == Kind.DELETE ? 1L : 2L) * ofKey.length;
    if (bytes > MAX_BYTES || keyCopyBytes > MAX_KEY_COPY_BYTES || ++count > MAX_CHANGES) {
      return false;
    } else if (!sameKey || mark.length > 0) {
      int before = out.size();
      key = ofKey;
      write(Kind.KEY, key, mark);
      markBytes += sameKey ? out.size() - before : mark.length;
    }
    write(kind, first, second);
    sendsOrCalls |= kind == Kind.SEND || kind == Kind.CALL;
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
    sendsOrCalls = false;
    return changes;
  }

  /** The same with the trace that the command's messages and calls inherit, if there is room. */
  public byte[] endCommand(@Nullable Trace trace) {
    if (trace == null || !sendsOrCalls || !withMarks || traceBytes >= ENOUGH_TRACE_BYTES) {
      return endCommand();
    }
    traceBytes += TRACE_BYTES;
    byte[] changes = endCommand();
    ByteBuffer traced = ByteBuffer.allocate(TRACE_BYTES + changes.length);
    traced.put(TRACE_CODE).put((byte) Trace.BYTES).put(trace.encode()).put((byte) 0);
    return traced.put(changes).array();
  }

  /** Returns the trace with which the changes of one command begin, or null. */
  public static @Nullable Trace traceOf(byte[] changes) {
    return startOf(changes) == 0 ? null : Trace.read(changes, 2);
  }

  private static int startOf(byte[] changes) {
    return changes.length >= TRACE_BYTES && changes[0] == TRACE_CODE ? TRACE_BYTES : 0;
  }

  /**
   * Visits the changes of one command in their order.
   *
   * @throws IllegalArgumentException if they are malformed
   */
  public static void read(byte[] changes, Visitor visitor) {
    read(
        changes, true, (kind, key, first, second, mark) -> visitor.visit(kind, key, first, second));
  }

  /** Returns the key of each change. */
  public static List<String> keysOf(byte[] changes) {
    List<String> keys = new ArrayList<>();
    read(changes, (kind, key, first, second) -> keys.add(Wtf8.decode(key, 0, key.length)));
    return keys;
  }

  /** The same for a replica, which can use the marks, and stores no direct message. */
  public static void readWithMarks(byte[] changes, MarkVisitor visitor) {
    read(changes, false, visitor);
  }

  private static void read(byte[] changes, boolean showsDirect, MarkVisitor visitor) {
    byte[] key = NONE;
    byte[] mark = NONE;
    for (ByteBuffer in = ByteBuffer.wrap(changes).position(startOf(changes)); in.hasRemaining(); ) {
      int code = in.get() & 0xff;
      byte[] first = field(in);
      byte[] second = field(in);
      if (code == DIRECT_CODE) {
        if (showsDirect) {
          visitor.visit(Kind.SEND, key, first, second, mark);
        }
        mark = NONE;
      } else if (code >= KINDS.size()) {
        throw new IllegalArgumentException("the kind " + code + " of a change is unknown");
      } else if (KINDS.get(code) == Kind.KEY) {
        key = first;
        mark = second;
      } else {
        visitor.visit(KINDS.get(code), key, first, second, mark);
        mark = NONE;
      }
    }
  }

  /** Finds the messages and scheduled commands of one command, and copies no other change. */
  public static List<Later> laterOf(byte[] changes) {
    List<Later> found = List.of();
    int keyAt = -1;
    for (ByteBuffer in = ByteBuffer.wrap(changes); in.hasRemaining(); ) {
      int offset = in.position();
      byte code = in.get();
      if (code == SEND_CODE || code == SCHEDULE_CODE) {
        String key = keyAt < 0 ? "" : text(ByteBuffer.wrap(changes).position(keyAt));
        found = found.isEmpty() ? new ArrayList<>(1) : found;
        found.add(new Later(KINDS.get(code), key, text(in), field(in), offset));
      } else {
        keyAt = code == KEY_CODE ? in.position() : keyAt;
        skipField(in);
        skipField(in);
      }
    }
    return found;
  }

  /** Notes in the changes of a command that one of its messages needs no letter. */
  public static void markAsDirect(byte[] changes, Later message) {
    changes[message.offset] = DIRECT_CODE;
  }

  /**
   * Returns the changes of one command as a stream shows them, which older clients can read. They
   * have no calls and no trace, and all messages have the same code.
   */
  public static byte[] forStreams(byte[] changes) {
    ByteBuffer kept = ByteBuffer.allocate(changes.length);
    for (ByteBuffer in = ByteBuffer.wrap(changes); in.hasRemaining(); ) {
      byte code = in.get();
      int start = in.position();
      skipField(in);
      skipField(in);
      if (code != CALL_CODE && code != TRACE_CODE) {
        kept.put(code == DIRECT_CODE ? (byte) SEND_CODE : code);
        kept.put(changes, start, in.position() - start);
      }
    }
    return kept.hasRemaining() ? Arrays.copyOf(kept.array(), kept.position()) : kept.array();
  }

  private static String text(ByteBuffer in) {
    byte[] field = field(in);
    return Wtf8.decode(field, 0, field.length);
  }

  private static void skipField(ByteBuffer in) {
    int length = lengthOfField(in);
    in.position(in.position() + length);
  }

  private static byte[] field(ByteBuffer in) {
    byte[] field = new byte[lengthOfField(in)];
    in.get(field);
    return field;
  }

  private static int lengthOfField(ByteBuffer in) {
    int length = 0;
    int part = -1;
    for (int shift = 0; part < 0 && shift < 28 && in.hasRemaining(); shift += 7) {
      part = in.get();
      length |= (part & 0x7f) << shift;
    }
    if (part < 0 || length > in.remaining()) {
      throw new IllegalArgumentException("a recorded change is cut off");
    }
    return length;
  }
}

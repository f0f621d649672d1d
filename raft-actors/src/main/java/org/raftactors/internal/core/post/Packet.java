package org.raftactors.internal.core.post;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A command, query or answer about letters. Its bytes are the kind (byte), the number of letters
 * (int), and for each letter both keys, four longs and the body. A key is its length (int) and its
 * UTF-16 units, and a body is its length (int) and its bytes. A mark that is not live has its
 * negated stage (int) and the time of that stage (long) instead of a body. A query or an answer
 * begins with {@link #PREFIX}, which is neither text nor CBOR, and ends with the version 1.
 */
public record Packet(Kind kind, List<Letter> letters) {

  /** The meaning of a packet. The ordinal is part of the format. */
  public enum Kind {
    /** Offers letters to their targets. The entry has the command of each letter. */
    DELIVER,
    /** Deletes the letters up to each mark at their senders. */
    SETTLE,
    /** Holds back each letter, and the later letters of its pair. */
    STALL,
    /** Settles up to each mark, and ends the stall of its pair. */
    RESUME,
    /**
     * Has two letters for each pair. Replaces the targets' marks by the second letters, if all of
     * them match the first letters.
     */
    RESET,
    /** Asks for the last letter that each sender has sent, after the given pair if there is one. */
    LIST_SENT,
    /** Asks in the same way for the last letter that each target has received. */
    LIST_RECEIVED,
    /** Asks in the same way for the letters at which pairs have stalled. */
    LIST_STALLED,
    /** Asks the target of each pair for its mark. */
    MARKS,
    /** Asks the sender of each pair for the first letter that a target with this mark lacks. */
    NEXT,
    /** Asks the sender of each pair for the letter at which the pair has stalled. */
    STALLS,
    /** Answers a query. */
    ANSWER,
    /** Holds back the letters that each pair sends from now on. */
    HOLD,
    /**
     * Asks for a page of the key {@code from}, whose token is {@code to}. In each letter of the
     * answer, {@code from} is the kind of an item, {@code to} has the bytes of its name, and {@code
     * hash} and {@code previous} are the uncut sizes of name and body. The last letter has the next
     * token. On the last page, its {@code from} is "marks" if the key has marks.
     */
    ROWS,
    /** Lets each key send its due scheduled commands to itself. */
    DUE,
    /** Asks for a {@code RowPage}. */
    ROW_PAGE,
    /** Changes the {@code Suspension} of each key. */
    SUSPEND,
    /** Asks for the {@code Suspension} of a key. The answer has no letter if there is none. */
    SUSPENSION,
    /** Retires each mark that its target still has unchanged. */
    RETIRE,
    /** Deletes each mark at its sender, unless the pair is in use. */
    FORGET,
    /** Makes each unchanged mark alone, or deletes it if it is alone. */
    FADE,
    /**
     * Asks the sender of each pair for its mark. If the query's letter is live, the mark has a body
     * of one byte if the sender has rows.
     */
    LAST_SENT,
    /** Holds pairs that their senders may have forgotten. */
    HOLD_FORGOTTEN,
    /** Ends each call that is still pending with its {@code CallOutcome}. */
    OUTCOME,
    /**
     * Asks for a {@code CallPage}. A letter without a body asks only for the call {@code to} of the
     * key {@code from}.
     */
    CALLS,
    /** Holds pairs whose messages may all have been applied directly. Needs format level 9. */
    HOLD_DIRECT;

    /** Tells whether a command is a step in forgetting pairs. */
    public boolean forgets() {
      return this == RETIRE || this == FORGET || this == FADE;
    }

    /** Tells whether a command goes to the targets of its letters, and not to their senders. */
    public boolean isForTargets() {
      return this == DELIVER || this == RESET || this == RETIRE || this == FADE;
    }

    public boolean isCommand() {
      return compareTo(RESET) <= 0
          || this == HOLD
          || this == HOLD_FORGOTTEN
          || this == HOLD_DIRECT
          || this == DUE
          || this == OUTCOME
          || this == SUSPEND
          || forgets();
    }
  }

  static final byte[] PREFIX =
      ByteBuffer.allocate(16).putLong(0xff52616674506f73L).putLong(0x74fe9d41c6e2b801L).array();

  /** Checks the number of letters. */
  public Packet {
    letters = List.copyOf(letters);
    if ((kind == Kind.RESET && letters.size() % 2 != 0)
        || (kind.isCommand() && letters.isEmpty())) {
      throw new IllegalArgumentException(kind + " cannot have " + letters.size() + " letters");
    }
  }

  /** Tells whether the bytes of a query are a packet, and not a query of the application. */
  public static boolean isQuery(byte[] bytes, int offset, int length) {
    return length > PREFIX.length
        && Arrays.equals(bytes, offset, offset + PREFIX.length, PREFIX, 0, PREFIX.length);
  }

  /** Encodes a query or an answer. */
  public byte[] encode() {
    return writeTo(ByteBuffer.allocate(PREFIX.length + size()).put(PREFIX)).array();
  }

  /** Decodes a query or an answer, or throws an {@link IllegalArgumentException}. */
  public static Packet decode(byte[] bytes, int offset, int length) {
    if (!isQuery(bytes, offset, length)) {
      throw new IllegalArgumentException(length + " bytes are no packet of version 1");
    }
    return read(ByteBuffer.wrap(bytes, offset + PREFIX.length, length - PREFIX.length));
  }

  /** Returns the number of bytes that {@link #writeTo} writes. */
  public int size() {
    return 5 + letters.stream().mapToInt(Packet::sizeOf).sum();
  }

  public static int sizeOf(Letter letter) {
    return (int) letter.weight() - 128 + 44 + (letter.isLive() ? 0 : Long.BYTES);
  }

  @SuppressWarnings("EnumOrdinal")
  public ByteBuffer writeTo(ByteBuffer out) {
    out.put((byte) kind.ordinal()).putInt(letters.size());
    letters.forEach(letter -> putLetter(out, letter));
    return out;
  }

  @SuppressWarnings("EnumOrdinal")
  public static void putLetter(ByteBuffer out, Letter letter) {
    putKey(out, letter.from());
    putKey(out, letter.to());
    out.putLong(letter.number()).putLong(letter.sentAt());
    out.putLong(letter.previous()).putLong(letter.hash());
    if (letter.isLive()) {
      out.putInt(letter.body().length).put(letter.body());
    } else {
      out.putInt(-letter.stage().ordinal()).putLong(letter.since());
    }
  }

  public static void putKey(ByteBuffer out, String key) {
    out.putInt(key.length());
    for (int i = 0; i < key.length(); i++) {
      out.putChar(key.charAt(i));
    }
  }

  /** Reads what {@link #writeTo} has written, or throws an {@link IllegalArgumentException}. */
  public static Packet read(ByteBuffer in) {
    try {
      Kind kind = Kind.values()[in.get()];
      List<Letter> letters = new ArrayList<>();
      for (int left = count(in); left > 0; left--) {
        letters.add(letter(in));
      }
      return new Packet(kind, letters);
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("a packet of messages is malformed", e);
    }
  }

  @SuppressWarnings("EnumOrdinal") // part of the format
  public static Letter letter(ByteBuffer in) {
    String from = key(in);
    String to = key(in);
    long number = in.getLong();
    long sentAt = in.getLong();
    long previous = in.getLong();
    long hash = in.getLong();
    return in.getInt(in.position()) >= 0
        ? new Letter(from, to, number, sentAt, previous, hash, body(in))
        : new Letter(from, to, number, sentAt, previous, hash)
            .inStage(Letter.Stage.values()[-in.getInt()], in.getLong());
  }

  public static String key(ByteBuffer in) {
    int length = count(in);
    if (length == 0) {
      return "";
    }
    char[] units = new char[length];

    for (int i = 0; i < units.length; i++) {
      units[i] = in.getChar();
    }
    return new String(units);
  }

  private static byte[] body(ByteBuffer in) {
    int length = count(in);
    byte[] body = length == 0 ? Letter.NO_BODY : new byte[length];
    in.get(body);
    return body;
  }

  private static int count(ByteBuffer in) {
    int count = in.getInt();
    if (count < 0 || count > Math.min(in.remaining(), Letter.MAX_WEIGHT)) {
      throw new BufferUnderflowException();
    }
    return count;
  }
}

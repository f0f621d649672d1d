package org.raftactors.state.internal.rows;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.state.internal.storage.Reader;

/**
 * The letters and marks of a partition during one call. A mark of a received letter is a row of the
 * target, and all others are rows of the sender.
 *
 * <pre>
 * name:  length of the other key (4 bytes), other key, number of a waiting letter or else 0 (8)
 * value: number, time, previous hash, hash (8 bytes each), the command of a waiting letter
 *        or the stage (1) and its time (8) of a target's mark that is not live
 * </pre>
 *
 * <p>A waiting letter with a trace has its number negated in the value, and its trace before its
 * command.
 *
 * <p>The bounds on letters and their hashes decide how commands are applied, so they must never
 * change.
 */
record LetterRows(Call call) {

  private static final int MARK_BYTES = 4 * Long.BYTES;

  /** Tells whether a state has a mark of a sent or received letter. */
  static boolean hasMarks(Reader reader, Spaces spaces) {
    return Section.SENT.hasRows(reader, spaces)
        || Section.RECEIVED.hasRows(reader, spaces)
        || Section.STALLED.hasRows(reader, spaces); // A held pair may have had no letter.
  }

  /** Tells whether a state has a waiting letter with a trace. It may read all letters. */
  static boolean hasTraces(Reader reader, Spaces spaces) {
    for (Extent keys : spaces.extents()) {
      Extent extent = Section.WAITING.of(keys);
      try (Reader.Cursor rows = reader.cursor(extent.start(), extent.end(), false)) {
        while (rows.next()) {
          if (rows.value()[0] < 0) {
            return true;
          }
        }
      }
    }
    return false;
  }

  /** Reads the row of a letter's pair, or the waiting letter with its number. */
  @Nullable Letter get(Section section, Letter like) {
    byte[] address = address(section, like);
    byte[] value = call.access.<byte @Nullable []>get(() -> call.reader.get(address));
    return value == null ? null : decode(section, like.from(), like.to(), value);
  }

  /** Reads the letter of a mark, if it still waits. */
  @Nullable Letter waiting(Letter mark) {
    Letter letter = get(Section.WAITING, mark);
    return letter != null && letter.matches(mark) ? letter : null;
  }

  /** Reads the mark of a pair, which begins as {@link Letter#none}. */
  Letter mark(Section section, Letter pair) {
    return Objects.requireNonNullElseGet(get(section, pair), pair::none);
  }

  /** Encodes a sender's mark for a record: the value of its row, or one byte if it has no row. */
  static byte[] recorded(Letter last) {
    return last.number() == 0 ? new byte[1] : valueOf(Section.SENT, last);
  }

  /** Decodes a {@linkplain #recorded recorded} mark of a pair whose row is still in that state. */
  Letter fromRecord(Letter pair, byte[] address, byte[] recorded) {
    byte[] value = recorded.length == 1 ? null : recorded;
    call.access.run(() -> call.access.catalog().database().verify(address, value));
    return value == null ? pair.none() : decode(Section.SENT, pair.from(), pair.to(), value);
  }

  /** Tells whether the row of a mark has exactly the value of that mark. */
  boolean has(Section section, Letter mark) {
    byte[] address = address(section, mark);
    return call.access.get(() -> Arrays.equals(call.reader.get(address), valueOf(section, mark)));
  }

  /** Returns a mark whose row is known to be in that state, which a simulation verifies. */
  Letter known(Section section, byte[] address, Letter mark) {
    call.access.run(() -> call.access.catalog().database().verify(address, valueOf(section, mark)));
    return mark;
  }

  void put(Section section, Letter letter) {
    call.writes().put(address(section, letter), valueOf(section, letter));
  }

  /**
   * Stores a letter that has just been sent. No letter of its pair waits under its number, because
   * the numbers only rise, and begin again only when no letter waits.
   */
  void addWaiting(Letter letter) {
    call.writes().insert(address(Section.WAITING, letter), valueOf(Section.WAITING, letter));
  }

  private static byte[] valueOf(Section section, Letter letter) {
    byte[] body =
        section == Section.WAITING || section == Section.SUSPENDED
            ? letter.body()
            : stageOf(letter);
    Trace trace = section == Section.WAITING ? letter.trace() : null;
    ByteBuffer value =
        ByteBuffer.allocate(MARK_BYTES + (trace == null ? 0 : Trace.BYTES) + body.length);
    value.putLong(trace == null ? letter.number() : -letter.number()).putLong(letter.sentAt());
    value.putLong(letter.previous()).putLong(letter.hash());
    return (trace == null ? value : value.put(trace.encode())).put(body).array();
  }

  @SuppressWarnings("EnumOrdinal") // part of the format
  private static byte[] stageOf(Letter mark) {
    return mark.isLive()
        ? new byte[0]
        : ByteBuffer.allocate(1 + Long.BYTES)
            .put((byte) mark.stage().ordinal())
            .putLong(mark.since())
            .array();
  }

  /** Tells whether a key has any row in a section. */
  boolean hasAny(Section section, String key) {
    byte[] prefix = prefix(section, key);
    return call.access.get(
        () -> {
          try (Reader.Cursor rows = call.reader.cursor(prefix, Layout.afterKey(prefix), false)) {
            return rows.next();
          }
        });
  }

  /** A pair whose messages were all direct has no mark. */
  boolean mayHaveSent(Letter pair) {
    return get(Section.SENT, pair) != null || hasAny(Section.ROWS, pair.from());
  }

  void delete(Section section, Letter letter) {
    call.writes().delete(address(section, letter));
  }

  /** Visits the rows of a section after a letter, or all rows, until the visitor returns false. */
  void visit(Section section, @Nullable Letter after, Predicate<Letter> visitor) {
    byte[] start = after == null ? null : Layout.after(address(section, after));
    List<Extent> extents = call.spaces.within(start == null ? 0 : Layout.positionOf(start), -1);
    call.access.run(
        () -> {
          boolean goesOn = true;
          for (int i = 0; goesOn && i < extents.size(); i++) {
            Extent extent = section.of(extents.get(i));
            byte[] from = i == 0 && start != null ? start : extent.start();
            try (Reader.Cursor rows = call.reader.cursor(from, extent.end(), false)) {
              while (goesOn && rows.next()) {
                goesOn = visitor.test(decode(section, rows.key(), rows.value()));
              }
            }
          }
        });
  }

  /** Tells whether {@link #visit} comes to one row before another. */
  boolean isBefore(Section section, Letter row, Letter other) {
    byte[] first = address(section, row);
    byte[] second = address(section, other);
    int from = Layout.PORTABLE - Long.BYTES; // The position comes first, whatever its space is.
    return Arrays.compareUnsigned(first, from, first.length, second, from, second.length) < 0;
  }

  byte[] address(Section section, Letter letter) {
    boolean ofTarget = section == Section.RECEIVED;
    String key = ofTarget ? letter.to() : letter.from();
    byte[] other = Text.encode(ofTarget ? letter.from() : letter.to());
    ByteBuffer name = ByteBuffer.allocate(Integer.BYTES + other.length + Long.BYTES);
    name.putInt(other.length).put(other).putLong(section == Section.WAITING ? letter.number() : 0);
    return Layout.join(prefix(section, key), name.array());
  }

  private byte[] prefix(Section section, String key) {
    long position = call.keySpace.position(key);
    long space = section.of(call.spaces.spaceOf(position));
    return Layout.prefix(space, position, Text.encode(key));
  }

  static Letter decode(Section section, byte[] address, byte[] value) {
    String key = Layout.keyOf(address);
    int start = Layout.nameOffset(address) + Integer.BYTES;
    String other = Text.decode(address, start, address.length - Long.BYTES);
    return section == Section.RECEIVED
        ? decode(section, other, key, value)
        : decode(section, key, other, value);
  }

  @SuppressWarnings("EnumOrdinal") // part of the format
  private static Letter decode(Section section, String from, String to, byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value);
    boolean isTraced = section == Section.WAITING && value[0] < 0;
    long number = isTraced ? -in.getLong() : in.getLong();
    byte[] body =
        Arrays.copyOfRange(value, MARK_BYTES + (isTraced ? Trace.BYTES : 0), value.length);
    Letter letter =
        new Letter(from, to, number, in.getLong(), in.getLong(), in.getLong(), body)
            .traced(isTraced ? Trace.read(value, MARK_BYTES) : null);
    return section == Section.RECEIVED && in.hasRemaining()
        ? letter.inStage(Letter.Stage.values()[in.get()], in.getLong())
        : letter;
  }
}

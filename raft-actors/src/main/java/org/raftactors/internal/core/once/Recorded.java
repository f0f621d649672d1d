package org.raftactors.internal.core.once;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;

/**
 * What a leader has made of a request before the log. It is version 4 of an exactly-once entry. A
 * <i>round</i> is the entries that a leader has evaluated together.
 *
 * <pre>
 * version, dropped sections, id slot (1 byte each), place in the round (4), quiet seconds (4),
 * length of the verdict (4), {@link Verdict}, the unchanged request
 * </pre>
 *
 * @param placeInRound the number of entries of the same round before this entry
 * @param quietSeconds the time before the round for which its leader has seen no entry, or 0. It
 *     counts as that of a {@linkplain Envelope quiet entry}, so ids also expire if writes are rare
 * @param dropped one bit for each of the {@link IdSections} that is emptied before the request.
 *     Only the first entry of a round has any, so a drop is never void
 * @param idSlot where the request's id is stored: {@link #NO_ID}, {@link #ID_ON_HEAP}, or a slot of
 *     {@link StoredIds}
 */
public record Recorded(
    Verdict verdict, int placeInRound, int quietSeconds, int dropped, int idSlot) {

  /** The request stores no id. */
  public static final int NO_ID = -1;

  /** The table stores the id as it does for a bare request. */
  public static final int ID_ON_HEAP = -2;

  static final byte VERSION = 4;
  private static final int HEADER_BYTES = 3 + 3 * Integer.BYTES;

  /** Tells whether a recording leader must not append a request without a verdict. */
  public static boolean isNeededFor(ExactlyOnceEntry request) {
    return StoredIds.covers(request)
        || (Skipped.mayApply(request) && !request.body().commands().isEmpty());
  }

  public static boolean isIn(Payload hosted) {
    return hosted.length() > 0 && hosted.bytes()[hosted.offset()] == VERSION;
  }

  /** Tells whether an entry of any kind has a record by which none of its commands is applied. */
  static boolean showsNoEffect(LogEntry entry) {
    return Verdict.appliesNothing(codeOfVerdict(entry));
  }

  /** Returns the direct messages in an entry of any kind. It reads only a record that has some. */
  public static List<Verdict.Direct> directIn(LogEntry entry) {
    Recorded record = codeOfVerdict(entry) == Verdict.Done.WITH_DIRECT ? of(entry) : null;
    return record != null && record.verdict instanceof Verdict.Done done
        ? done.direct()
        : List.of();
  }

  private static byte codeOfVerdict(LogEntry entry) {
    Payload payload = entry.payload();
    return entry.kind() == EntryKind.HOSTED && isIn(payload) && payload.length() > HEADER_BYTES
        ? payload.bytes()[payload.offset() + HEADER_BYTES]
        : -1;
  }

  /** Returns the size of the payload that {@link #around} would make. */
  public static long size(Verdict verdict, Payload request) {
    return (long) HEADER_BYTES + verdict.size() + request.length();
  }

  /** Returns the payload for the log. */
  public Payload around(Payload request) {
    ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(size(verdict, request)));
    out.put(VERSION).put((byte) dropped).put((byte) idSlot);
    verdict.writeTo(out.putInt(placeInRound).putInt(quietSeconds).putInt(verdict.size()));
    return Payload.of(out.put(request.bytes(), request.offset(), request.length()).array());
  }

  /**
   * Returns the record of an entry of any kind, or null if it has none.
   *
   * @throws IllegalArgumentException if the record is malformed
   */
  public static @Nullable Recorded of(LogEntry entry) {
    Payload payload = entry.payload();
    if (entry.kind() != EntryKind.HOSTED || !isIn(payload)) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(payload.bytes(), payload.offset() + 1, payload.length() - 1);
    try {
      int dropped = in.get();
      int slot = in.get();
      int place = in.getInt();
      int quietSeconds = in.getInt();
      int length = Buffers.available(in, in.getInt());
      Verdict verdict = Verdict.read(in.limit(in.position() + length));
      boolean dropsFit = dropped == 0 || (place == 0 && dropped >> IdSections.COUNT == 0);
      if (place < 0 || !dropsFit || slot < ID_ON_HEAP || slot >= StoredIds.SLOTS) {
        throw new IllegalArgumentException(
            "a record cannot have place %d, drops %d and slot %d".formatted(place, dropped, slot));
      }
      return new Recorded(verdict, place, quietSeconds, dropped, slot);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("the record of entry " + entry.index() + " is cut off", e);
    }
  }

  /**
   * Moves a buffer from the start of a record to its request, and returns the quiet milliseconds.
   */
  static long skip(ByteBuffer in) {
    in.position(in.position() + Buffers.available(in, HEADER_BYTES) - 2 * Integer.BYTES);
    long quietMillis = 1000L * in.getInt();
    int length = Buffers.available(in, in.getInt());
    in.position(in.position() + length);
    return quietMillis;
  }
}

package org.raftactors.journal.internal.machine;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.raftactors.state.RowRange;

/**
 * The names of a slice's rows. A name is a letter for its kind, a text with its length, and numbers
 * that sort by their bytes. {@link Index} has the letters of the indexes.
 *
 * <p>The letter, the text and the numbers of each kind, and the value of its row, are:
 *
 * <pre>
 * h      persistence id                    the highest sequence number, and the number up to which
 *                                          events are deleted
 * e      persistence id, sequence number   an event, as {@link Stored}
 * d      persistence id                    the newest revision of a durable state or its deletion,
 *                                          as {@link Stored}
 * s      persistence id, sequence number   a {@link Snapshot}, without its parts
 * p      persistence id, write id, part    a part of a snapshot
 * u      persistence id, write id          the mark of a save that is not finished
 * x      persistence id                    {@link Hidden}
 * z      persistence id                    {@link Erasure}
 * g      cluster id                        one of the {@link Gaps}
 * t y n  tag, entity type or "", stamp     an entry of an index of events or of their ids
 * T Y N  tag, entity type or "", stamp     the same for durable states
 * c      nothing                           the stamp of the slice's newest change
 * </pre>
 */
final class Names {

  /** The row with the stamp of the slice's newest change. */
  static final String NEWEST_STAMP = "c";

  private Names() {}

  static byte[] head(String id) {
    return begin('h', id).toArray();
  }

  static byte[] event(String id, long sequenceNr) {
    return begin('e', id).fixed(sequenceNr).toArray();
  }

  static RowRange events(String id, long from, long to) {
    return numbered('e', id, from, to);
  }

  static byte[] snapshot(String id, long sequenceNr) {
    return begin('s', id).fixed(sequenceNr).toArray();
  }

  static RowRange snapshots(String id, long from, long to) {
    return numbered('s', id, from, to).descending();
  }

  static byte[] part(String id, UUID writeId, int part) {
    return begin('p', id).id(writeId).fixed(part).toArray();
  }

  static RowRange parts(String id, UUID writeId) {
    return RowRange.withPrefix(begin('p', id).id(writeId).toArray());
  }

  static byte[] unfinishedSave(String id, UUID writeId) {
    return begin('u', id).id(writeId).toArray();
  }

  static RowRange unfinishedSaves(String id) {
    return RowRange.withPrefix(begin('u', id).toArray());
  }

  static RowRange allUnfinishedSaves() {
    return RowRange.withPrefix(new byte[] {'u'});
  }

  /** Reads the name that {@link #unfinishedSave} has made. */
  static Command.DropSave saveOf(byte[] name) {
    return Command.DropSave.read(new In(ByteBuffer.wrap(name, 1, name.length - 1)));
  }

  static byte[] hidden(String id) {
    return begin('x', id).toArray();
  }

  static RowRange allHidden() {
    return RowRange.withPrefix(new byte[] {'x'});
  }

  /** Gives the ranges of an entity's snapshots, of their parts, and of its unfinished saves. */
  static List<RowRange> allOfSnapshots(String id) {
    return Stream.of('s', 'p', 'u')
        .map(kind -> RowRange.withPrefix(begin(kind, id).toArray()))
        .toList();
  }

  static byte[] erasure(String id) {
    return begin('z', id).toArray();
  }

  static byte[] gap(String cluster) {
    return begin('g', cluster).toArray();
  }

  static RowRange allGaps() {
    return RowRange.withPrefix(new byte[] {'g'});
  }

  static byte[] state(String id) {
    return begin('d', id).toArray();
  }

  static byte[] indexed(Index index, String name, long stamp) {
    return begin(index.code, name).fixed(stamp).toArray();
  }

  static RowRange indexed(Index index, String name, long fromStamp, long toStamp) {
    return numbered(index.code, name, fromStamp, toStamp);
  }

  // The bound after Long.MAX_VALUE overflows to bytes that still sort after every number.
  private static RowRange numbered(char kind, String text, long from, long to) {
    return RowRange.all()
        .from(begin(kind, text).fixed(Math.max(0, from)).toArray())
        .before(begin(kind, text).fixed(Math.max(-1, to) + 1).toArray());
  }

  private static Out begin(char kind, String text) {
    return new Out().number(kind).text(text);
  }
}

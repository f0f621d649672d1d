package org.raftactors.internal.core.once;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.raftactors.internal.core.once.ExactlyOnceImage.LaneRow;
import org.raftactors.internal.core.once.ExactlyOnceImage.ReceiptRow;
import org.raftactors.internal.core.once.ExactlyOnceImage.RecordRow;
import org.raftactors.internal.core.once.ExactlyOnceImage.Rows;

/**
 * The rows of a table in its next generation. All lanes are closed. Outcomes name no entry any
 * more, since their indexes may be those of another log.
 *
 * <p>Each part of a split keeps all applied numbers of each lane; only results go by position.
 * Otherwise a lane that has expired in one part would, after a merge, deny what it had applied.
 *
 * <p>A merge keeps all request ids, tickets and timers, even beyond the bounds of a table. New ones
 * are then rejected until there is room.
 */
final class Reshaping {

  private Reshaping() {}

  /** Returns the rows of some positions. */
  static Rows part(Rows rows, LongPredicate owns) {
    return new Rows(
        rows.lastEntryMillis(),
        bounded(rows.lanes().stream().map(lane -> closed(lane, owns))),
        receipts(rows.ids(), owns),
        deferred(rows.openTickets(), owns),
        receipts(rows.settledTickets(), owns),
        deferred(rows.timers(), owns),
        rows.sections());
  }

  /**
   * Returns the rows of two tables. Both have the same key only if a proposer named a position
   * outside its partition; then the survivor's row counts.
   */
  static Rows union(Rows survivor, Rows source, long timestampMillis) {
    Rows own = part(survivor, position -> true);
    Rows other = part(source, position -> true);
    Map<LaneId, LaneRow> lanes = new HashMap<>();
    Stream.concat(own.lanes().stream(), other.lanes().stream())
        .forEach(lane -> lanes.merge(lane.id(), lane, Reshaping::rejoined));
    Set<Key> tickets = keys(own.openTickets(), Deferred::key);
    tickets.addAll(keys(own.settledTickets(), ReceiptRow::key));
    return new Rows(
        timestampMillis,
        bounded(lanes.values().stream()),
        both(own.ids(), other.ids(), ReceiptRow::key, keys(own.ids(), ReceiptRow::key)),
        both(own.openTickets(), other.openTickets(), Deferred::key, tickets),
        both(own.settledTickets(), other.settledTickets(), ReceiptRow::key, tickets),
        both(own.timers(), other.timers(), Deferred::key, keys(own.timers(), Deferred::key)),
        Stream.concat(own.sections().stream(), other.sections().stream()).toList());
  }

  private static LaneRow closed(LaneRow lane, LongPredicate owns) {
    List<RecordRow> records =
        lane.records().stream()
            .filter(row -> owns.test(row.position()))
            .map(row -> new RecordRow(row.number(), row.position(), row.outcome().withoutEntry()))
            .toList();
    Ranges applied = lane.closed() ? lane.lost() : appliedNumbers(lane);
    return new LaneRow(
        lane.id(),
        true,
        lane.ttlMillis(),
        lane.leftMillis(),
        lane.head(),
        lane.floor(),
        applied,
        records);
  }

  /** Builds a new set, since the lane's own may be extended only once. */
  private static Ranges appliedNumbers(LaneRow open) {
    Ranges applied = Ranges.EMPTY;
    for (int range = 0; range < open.lost().count(); range++) {
      applied = applied.plus(open.lost().first(range), open.lost().last(range));
    }
    for (RecordRow record : open.records()) {
      if (!record.outcome().isRefusal()) {
        applied = applied.plus(record.number(), record.number());
      }
    }
    return applied;
  }

  /** Joins two parts of a closed lane, which differ only in results and in the time left. */
  private static LaneRow rejoined(LaneRow one, LaneRow other) {
    List<RecordRow> records =
        Stream.concat(one.records().stream(), other.records().stream()).toList();
    long left = Math.max(one.leftMillis(), other.leftMillis());
    return new LaneRow(
        one.id(), true, one.ttlMillis(), left, one.head(), one.floor(), one.lost(), records);
  }

  /** Lets the lanes with the least time left expire now, if there are too many. */
  private static List<LaneRow> bounded(Stream<LaneRow> lanes) {
    List<LaneRow> all =
        lanes
            .sorted(Comparator.comparingLong(LaneRow::leftMillis).thenComparing(LaneRow::id))
            .toList();
    return all.subList(Math.max(0, all.size() - ExactlyOnceTable.MAX_CLOSED_LANES), all.size());
  }

  private static List<ReceiptRow> receipts(List<ReceiptRow> rows, LongPredicate owns) {
    return rows.stream()
        .filter(row -> owns.test(row.key().position()))
        .map(
            r ->
                new ReceiptRow(
                    r.key(),
                    r.owner(),
                    r.fingerprint(),
                    r.leftMillis(),
                    r.outcome().withoutEntry()))
        .toList();
  }

  private static List<Deferred> deferred(List<Deferred> rows, LongPredicate owns) {
    return rows.stream().filter(row -> owns.test(row.key().position())).toList();
  }

  private static <R> Set<Key> keys(List<R> rows, Function<R, Key> key) {
    return rows.stream().map(key).collect(Collectors.toCollection(HashSet::new));
  }

  private static <R> List<R> both(
      List<R> own, List<R> other, Function<R, Key> key, Set<Key> taken) {
    return Stream.concat(
            own.stream(), other.stream().filter(row -> !taken.contains(key.apply(row))))
        .toList();
  }
}

package org.raftactors.journal.internal.machine;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.pekko.util.ByteString;
import org.raftactors.Codec;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;

/** Keeps the indexes of each slice, and merges those of several slices into a page. */
final class IndexRows {

  private static final StepBound MOST_IN_A_PAGE =
      new StepBound("changes in a page of an index", 10_000, 4);
  private static final Codec<Long> STAMP =
      In.codec("the newest stamp of a slice", (stamp, out) -> out.number(stamp), In::number);
  static final Change NOTHING = new Change(0, List.of(), ByteString.emptyByteString());

  private record Pointer(String id, long number, long stamp) {
    static final Codec<Pointer> CODEC =
        In.codec(
            "a row of an index",
            (pointer, out) -> out.text(pointer.id).number(pointer.number).number(pointer.stamp),
            in -> new Pointer(in.text(), in.number(), in.number()));
  }

  private IndexRows() {}

  static void add(Rows rows, Index index, String name, String id, long number, long stamp) {
    rows.put(Names.indexed(index, name, stamp), Pointer.CODEC, new Pointer(id, number, stamp));
  }

  static void add(Rows rows, Index byType, Index byTag, Stored stored) {
    add(rows, byType, Slices.entityType(stored.id()), stored.id(), stored.number(), stored.stamp());
    for (String tag : stored.change().tags()) {
      add(rows, byTag, tag, stored.id(), stored.number(), stored.stamp());
    }
  }

  static void remove(Rows rows, Index byType, Index byTag, Stored stored) {
    rows.delete(Names.indexed(byType, Slices.entityType(stored.id()), stored.stamp()));
    for (String tag : stored.change().tags()) {
      rows.delete(Names.indexed(byTag, tag, stored.stamp()));
    }
  }

  static void changed(Rows rows, long stamp) {
    rows.put(Names.NEWEST_STAMP, STAMP, stamp);
  }

  static Answer poll(Query.Poll poll, DiskState state) {
    long clock = Stamps.clock(state);
    BitSet changed = new BitSet();
    if (clock > poll.afterStamp()) {
      poll.slices().stream()
          .filter(s -> rows(state, s).get(Names.NEWEST_STAMP, STAMP).orElse(0L) > poll.afterStamp())
          .forEach(changed::set);
    }
    return new Answer.Clock(clock, changed);
  }

  static Answer page(Query.ReadPage query, DiskState state) {
    int limit = Math.min(query.limit(), MOST_IN_A_PAGE.get());
    long maxBytes = Math.min(query.maxBytes(), JournalMachine.PAGE_BYTES.get());
    NavigableMap<Long, Pointer> lowest = new TreeMap<>();
    query.slices().stream().forEach(slice -> keepLowest(query, state, slice, limit, lowest));
    List<Stored> changes = new ArrayList<>();
    Map<String, Long> hiddenTo = new HashMap<>();
    Set<String> entities = new HashSet<>();
    boolean ofEvents = query.index().isOfEvents();
    long bytes = 0;
    for (var entry : lowest.entrySet()) {
      long offset = entry.getKey();
      Pointer pointer = entry.getValue();
      Rows rows = rows(state, Stamps.sliceOf(offset));
      if (ofEvents) {
        String id = pointer.id;
        if (pointer.number
            <= hiddenTo.computeIfAbsent(id, any -> Hidden.of(id, rows).lastEvent())) {
          continue;
        }
      }
      Stored change = follow(query.index(), pointer, rows);
      if (ofEvents && entities.add(pointer.id) && isOvertaken(pointer, rows)) {
        change = change.afterDeleted();
      }
      bytes += change.size();
      if (bytes > maxBytes && !(changes.isEmpty() && query.atLeastOne())) {
        return new Answer.Page(changes, offset - 1, true);
      }
      changes.add(change);
    }
    if (lowest.size() == limit) {
      return new Answer.Page(changes, lowest.lastKey(), !changes.isEmpty());
    }
    long completeTo = Math.min(query.toOffset(), Stamps.lastOffset(Stamps.clock(state)));
    return new Answer.Page(changes, completeTo, false);
  }

  /** Tells whether an entity's retention has reached an event. An erasure is no retention. */
  private static boolean isOvertaken(Pointer event, Rows rows) {
    return event.number > 1
        && event.number == EventRows.deletedTo(event.id, rows) + 1
        && event.number < SnapshotRows.newestNumber(event.id, rows)
        && event.number != Erasure.of(event.id, rows).highest() + 1;
  }

  // Once the page has enough candidates, a slice is read only while it displaces any of them.
  private static void keepLowest(
      Query.ReadPage query,
      DiskState state,
      int slice,
      int limit,
      NavigableMap<Long, Pointer> lowest) {
    long from = lastStampUpTo(query.afterOffset(), slice) + 1;
    long to = lastStampUpTo(query.toOffset(), slice);
    rows(state, slice)
        .scan(
            Names.indexed(query.index(), query.name(), from, to),
            row -> {
              Pointer pointer = row.value(Pointer.CODEC);
              lowest.put(Stamps.offset(pointer.stamp, slice), pointer);
              return lowest.size() <= limit || !lowest.pollLastEntry().getValue().equals(pointer);
            });
  }

  private static long lastStampUpTo(long offset, int slice) {
    return Stamps.stampOf(offset) - (slice > Stamps.sliceOf(offset) ? 1 : 0);
  }

  private static Stored follow(Index index, Pointer pointer, Rows rows) {
    return switch (index) {
      case EVENTS_BY_TAG, EVENTS_BY_TYPE ->
          EventRows.get(pointer.id, pointer.number, rows).orElseThrow();
      case STATES_BY_TAG, STATES_BY_TYPE -> StateRows.get(pointer.id, rows).orElseThrow();
      case EVENT_IDS, STATE_IDS ->
          new Stored(pointer.id, 0, pointer.stamp, new UUID(0, 0), false, NOTHING);
    };
  }

  private static Rows rows(DiskState state, int slice) {
    return state.of(Slices.key(slice));
  }
}

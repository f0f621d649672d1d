package org.raftactors.journal.internal.machine;

import java.util.ArrayList;
import java.util.List;
import org.raftactors.Codec;
import org.raftactors.state.Rows;

/**
 * The deleted events and snapshots of an entity whose rows still exist. A large deletion writes
 * this one row, and no read shows those events and snapshots from then on. Sweeps then remove their
 * rows in bounded steps, and this row with the last step.
 *
 * @param id the persistence id
 * @param firstEvent the number at which the next sweep goes on
 * @param lastEvent the number of the last hidden event, or zero if there is none
 * @param snapshots the hidden snapshots, in the order of their deletions
 */
record Hidden(String id, long firstEvent, long lastEvent, List<SnapshotRange> snapshots) {

  static final Codec<Hidden> CODEC =
      In.codec(
          "the hidden rows of an entity",
          (hidden, out) ->
              out.text(hidden.id)
                  .number(hidden.firstEvent)
                  .number(hidden.lastEvent)
                  .list(hidden.snapshots, SnapshotRange::write),
          in -> new Hidden(in.text(), in.number(), in.number(), in.list(SnapshotRange::read)));

  static Hidden of(String id, Rows rows) {
    return rows.get(Names.hidden(id), CODEC).orElseGet(() -> new Hidden(id, 0, 0, List.of()));
  }

  boolean hasEvents() {
    return lastEvent > 0;
  }

  boolean hides(Snapshot snapshot) {
    return snapshots.stream().anyMatch(range -> range.contains(snapshot));
  }

  Hidden withEvents(long first, long last) {
    return new Hidden(id, first, last, snapshots);
  }

  Hidden withSnapshots(List<SnapshotRange> ranges) {
    return new Hidden(id, firstEvent, lastEvent, ranges);
  }

  /** Takes a snapshot out of the ranges, because it was saved after their deletions. */
  Hidden except(Snapshot saved) {
    long number = saved.sequenceNr();
    List<SnapshotRange> ranges = new ArrayList<>();
    for (SnapshotRange range : snapshots) {
      if (!range.contains(saved)) {
        ranges.add(range);
        continue;
      }
      if (range.from() < number) {
        ranges.add(range.between(range.from(), number - 1));
      }
      if (number < range.to()) {
        ranges.add(range.between(number + 1, range.to()));
      }
    }
    return withSnapshots(ranges);
  }

  /** Writes or removes the row, and answers whether a sweep has more to do. */
  Answer store(Rows rows) {
    if (!hasEvents() && snapshots.isEmpty()) {
      rows.delete(Names.hidden(id));
      return Answer.Plain.DONE;
    }
    rows.put(Names.hidden(id), CODEC, this);
    return Answer.Plain.MORE;
  }
}

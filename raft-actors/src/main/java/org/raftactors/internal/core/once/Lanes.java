package org.raftactors.internal.core.once;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Numbered;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Open;
import org.raftactors.internal.core.once.Outcome.Kind;

/**
 * The lanes of a table. Using a lane does not reorder the queue of expiry; reaching its head does.
 */
final class Lanes {
  private final long partition;
  private final KeptResults results;
  private final Map<LaneId, LaneState> byId = new HashMap<>();
  private final TreeSet<LaneState> byExpiry =
      new TreeSet<>(
          Comparator.<LaneState>comparingLong(lane -> lane.checkAt).thenComparing(lane -> lane.id));

  private int openCount;

  Lanes(long partition, KeptResults results) {
    this.partition = partition;
    this.results = results;
  }

  boolean isEmpty() {
    return byId.isEmpty();
  }

  int openCount() {
    return openCount;
  }

  int size() {
    return byId.size();
  }

  /**
   * Returns a time before which no lane expires, if there is a closed lane; otherwise {@link
   * Long#MAX_VALUE}. An open lane is no reason to let time pass, because its session may go on.
   */
  long leftMillis(long clock) {
    return byId.size() == openCount ? Long.MAX_VALUE : byExpiry.first().checkAt - clock;
  }

  Outcome open(Open entry, Step<?> step) {
    if (openCount >= ExactlyOnceTable.MAX_LANES) {
      return Outcome.of(Kind.FULL);
    }
    LaneId id = new LaneId(partition, step.entry.index());
    add(
        new LaneState(
            id, false, entry.ttlMillis(), step.clock + entry.ttlMillis(), 0, 0, Ranges.EMPTY));
    return Outcome.at(Kind.OPENED, step.entry);
  }

  void add(LaneState lane) {
    if (byId.putIfAbsent(lane.id, lane) != null) {
      throw new IllegalArgumentException(lane.id + " is there twice");
    }
    byExpiry.add(lane);
    openCount += lane.closed ? 0 : 1;
  }

  /** Adds a lane to a table whose clock is at 0. */
  void addClosed(ExactlyOnceImage.LaneRow row) {
    LaneState lane =
        new LaneState(
            row.id(), true, row.ttlMillis(), row.leftMillis(), row.head(), row.floor(), row.lost());
    add(lane);
    for (ExactlyOnceImage.RecordRow record : row.records()) {
      results.add(lane.record(record.number(), record.position(), record.outcome()));
    }
  }

  <X extends Exception> Outcome apply(Numbered entry, Step<X> step) throws X {
    LaneState lane = byId.get(entry.lane());
    if (lane == null) {
      return Outcome.of(Kind.EXPIRED);
    }
    lane.expiresAt = step.clock + lane.ttlMillis;
    if (!lane.closed) {
      lane.raiseFloor(entry.floor(), results);
    }
    Outcome outcome = lane.answer(entry);
    if (outcome == null) {
      outcome = step.apply();
      results.add(lane.record(entry.number(), entry.position(), outcome));
    }
    return outcome;
  }

  void remove(LaneId id) {
    LaneState lane = byId.remove(id);
    if (lane != null) {
      byExpiry.remove(lane);
      lane.raiseFloor(Long.MAX_VALUE, results);
      openCount -= lane.closed ? 0 : 1;
    }
  }

  void expire(long clock) {
    while (!byExpiry.isEmpty() && byExpiry.first().checkAt <= clock) {
      LaneState lane = byExpiry.first();
      if (lane.expiresAt <= clock) {
        remove(lane.id);
      } else {
        byExpiry.remove(lane);
        lane.checkAt = lane.expiresAt;
        byExpiry.add(lane);
      }
    }
  }

  List<ExactlyOnceImage.LaneRow> rows(long clock) {
    return byId.values().stream().map(lane -> lane.row(clock)).toList();
  }

  @Nullable LaneState copy(LaneId id) {
    LaneState lane = byId.get(id);
    return lane == null ? null : lane.withoutRecords();
  }
}

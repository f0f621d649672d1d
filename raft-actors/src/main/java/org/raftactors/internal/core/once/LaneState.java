package org.raftactors.internal.core.once;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Numbered;
import org.raftactors.internal.core.once.Outcome.Kind;

/**
 * One lane in the table. Every number above the floor that was applied has a record: the newer ones
 * with their result, the older ones as ranges.
 *
 * <p>A closed lane only answers. Its floor stays, and its ranges hold all applied numbers, so it
 * may have any of their results.
 */
final class LaneState {
  /** Heap that a record takes besides the bytes of its result. */
  private static final int RECORD_BYTES = 176;

  /** The record of an applied request. */
  final class Applied extends KeptResults.Holder {
    final long number;
    final long position;

    private Applied(long number, long position, Outcome outcome) {
      super(outcome);
      this.number = number;
      this.position = position;
    }

    /** An open lane loses its results in order, because its ranges lie below all its records. */
    @Override
    KeptResults.Holder firstToEvict() {
      return closed ? this : records.firstEntry().getValue();
    }

    @Override
    int recordBytes() {
      return RECORD_BYTES;
    }

    @Override
    void evicted() {
      records.remove(number);
      if (!closed && !outcome().isRefusal()) { // a refused number is answered NEVER from now on
        lost = lost.plus(number, number);
      }
    }
  }

  final LaneId id;
  final boolean closed;
  final long ttlMillis;

  /** The table's clock at which the lane expires, unless it is used before. */
  long expiresAt;

  /** The lane's place in the queue of expiry, at or before {@link #expiresAt}. */
  long checkAt;

  private long head;
  private long floor;
  private Ranges lost;
  private final TreeMap<Long, Applied> records = new TreeMap<>();

  LaneState(
      LaneId id,
      boolean closed,
      long ttlMillis,
      long expiresAt,
      long head,
      long floor,
      Ranges lost) {
    this.id = id;
    this.closed = closed;
    this.ttlMillis = ttlMillis;
    this.expiresAt = expiresAt;
    this.checkAt = expiresAt;
    this.head = head;
    this.floor = floor;
    this.lost = lost;
  }

  void raiseFloor(long to, KeptResults results) {
    if (to > floor) {
      floor = to;
      lost = lost.above(to);
      while (!records.isEmpty() && records.firstKey() <= to) {
        results.remove(records.pollFirstEntry().getValue());
      }
    }
  }

  /**
   * Returns the answer to a copy, or null if it is to be applied. The order of the tests counts.
   */
  @Nullable Outcome answer(Numbered entry) {
    long number = entry.number();
    Applied record = number > head ? null : records.get(number);
    if (record != null) {
      return record.outcome();
    }
    if (lost.contains(number)) {
      return Outcome.of(Kind.LOST);
    }
    if (closed || number <= floor || number <= head) {
      return Outcome.of(Kind.NEVER);
    }
    if (entry.after() > head || number - floor > ExactlyOnceTable.WINDOW) {
      return Outcome.of(Kind.EARLY);
    }
    if (entry.body().isEmpty()) {
      head = number; // NEVER has to hold for copies with the command that are still under way
      return Outcome.of(Kind.NEVER);
    }
    return null;
  }

  Applied record(long number, long position, Outcome outcome) {
    Applied record = new Applied(number, position, outcome);
    records.put(number, record);
    head = Math.max(head, number);
    return record;
  }

  /** True if a record of a snapshot may follow those that are here. */
  boolean fitsNext(long number, Outcome outcome) {
    Applied last = records.isEmpty() ? null : records.lastEntry().getValue();
    if (closed) {
      return (lost.contains(number) || outcome.isRefusal())
          && (last == null || number > last.number);
    }
    return number <= head
        && number > Math.max(floor, lost.highest())
        && (last == null || (number > last.number && outcome.index() > last.outcome().index()));
  }

  ExactlyOnceImage.LaneRow row(long clock) {
    List<ExactlyOnceImage.RecordRow> rows = new ArrayList<>(records.size());
    for (Applied record : records.values()) {
      rows.add(new ExactlyOnceImage.RecordRow(record.number, record.position, record.outcome()));
    }
    return new ExactlyOnceImage.LaneRow(
        id, closed, ttlMillis, expiresAt - clock, head, floor, lost, rows);
  }

  /** Returns a copy for a {@link Forecast}, which needs no records. */
  LaneState withoutRecords() {
    return new LaneState(id, closed, ttlMillis, expiresAt, head, floor, lost);
  }

  /** Moves such a copy past a request, and tells whether the request is applied. */
  boolean takes(Numbered entry) {
    floor = Math.max(floor, entry.floor());
    boolean takes = answer(entry) == null;
    head = takes ? entry.number() : head;
    return takes;
  }
}

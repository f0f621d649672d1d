package org.raftactors.journal.internal.machine;

/** Selects snapshots of an entity by inclusive bounds of their numbers and their timestamps. */
public record SnapshotRange(long from, long to, long minTimestamp, long maxTimestamp) {

  boolean contains(Snapshot snapshot) {
    long number = snapshot.sequenceNr();
    long time = snapshot.timestamp();
    return number >= from && number <= to && time >= minTimestamp && time <= maxTimestamp;
  }

  SnapshotRange between(long first, long last) {
    return new SnapshotRange(first, last, minTimestamp, maxTimestamp);
  }

  static Out write(Out out, SnapshotRange range) {
    return out.number(range.from)
        .number(range.to)
        .number(range.minTimestamp)
        .number(range.maxTimestamp);
  }

  static SnapshotRange read(In in) {
    return new SnapshotRange(in.number(), in.number(), in.number(), in.number());
  }
}

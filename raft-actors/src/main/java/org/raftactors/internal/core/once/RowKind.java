package org.raftactors.internal.core.once;

import java.util.List;

/** The rows of a snapshot's sections. Each begins with its tag (byte); numbers are longs. */
enum RowKind {
  /** Time of the last entry. It comes before all rows but those of skipped entries. */
  TIME(2, 0),
  /** Id, time to live, time left, head, floor, count (int) and ranges of records without result. */
  LANE(2, 1),
  /** Number, position and outcome, in the lane before it. */
  RECORD(2, 2),
  /** Fields as in {@link #LANE}. The ranges hold all applied numbers, also those with a record. */
  CLOSED_LANE(2, 3),
  /** Key, fingerprint, time left, outcome. */
  ID(3, 0),
  /** The owner, and then the fields of {@link #ID}. Since release 0.3.0. */
  OWNED_ID(3, 1),
  /** Number, age and time left of one of the {@link IdSections}. Since release 0.5.0. */
  ID_SECTION(3, 2),
  /** Key, due time, index, time to keep the outcome, commands. */
  OPEN_TICKET(4, 0),
  /** Fields as in {@link #ID}. */
  SETTLED_TICKET(4, 1),
  /** Fields as in {@link #OPEN_TICKET}. */
  TIMER(5, 0),
  /** The owner, and then the fields of {@link #TIMER}. Since release 0.3.0. */
  OWNED_TIMER(5, 1),
  /** First and last index of a range. */
  SKIPPED(6, 0);

  private static final List<RowKind> ALL = List.of(values());

  final int section;
  final byte tag;

  RowKind(int section, int tag) {
    this.section = section;
    this.tag = (byte) tag;
  }

  /** Returns the kind for such a row if it has an owner. */
  RowKind owned() {
    return switch (this) {
      case ID -> OWNED_ID;
      case TIMER -> OWNED_TIMER;
      default -> throw new IllegalArgumentException("a row of the kind " + this + " has no owner");
    };
  }

  static RowKind of(int section, byte tag) {
    for (RowKind kind : ALL) {
      if (kind.section == section && kind.tag == tag) {
        return kind;
      }
    }
    throw new IllegalArgumentException(
        "this release knows no row " + tag + " of section " + section);
  }
}

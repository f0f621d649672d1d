package org.raftactors.internal.core.once;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.core.once.TestTable.body;
import static org.raftactors.internal.core.once.TestTable.id;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Numbered;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Once;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Open;
import org.raftactors.internal.core.once.ExactlyOnceEntry.SetTimer;
import org.raftactors.internal.core.once.Outcome.Kind;

/** Clocks and bounds of tables that split and merge. The simulation shows the rest. */
class ReshapingTest {
  private final TestTable parent = new TestTable();
  private final TestTable child = new TestTable();

  private void split() {
    child.table = parent.table.split(8, position -> position == 1);
  }

  private void merge() {
    parent.table.pass(parent.millis);
    parent.table.merge(child.table, parent.millis);
  }

  private static Numbered copy(long position, LaneId lane, long number, long floor) {
    return new Numbered(position, lane, number, 0, floor, body("c"));
  }

  @Test
  void closedLane_deniesNothingThatItApplied_afterOnePartHasExpired() {
    LaneId lane = parent.open(1_000);
    parent.expect(Kind.RESULT, copy(1, lane, 1, 0));
    parent.expect(Kind.RESULT, copy(0, lane, 2, 0));
    split();
    child.expect(Kind.RESULT, copy(1, lane, 1, 0));
    parent.millis += 900;
    parent.expect(Kind.NEVER, copy(0, lane, 3, 2));
    parent.millis += 100;
    child.table.pass(parent.millis);

    merge();

    parent.expect(Kind.LOST, copy(1, lane, 1, 0));
    parent.expect(Kind.RESULT, copy(0, lane, 2, 0));
    assertThat(parent.applied).hasSize(2);
    assertThat(child.applied).isEmpty();
  }

  @Test
  void timeToLive_goesOnWithWhatWasLeft() {
    parent.apply(new Once(1, id(1), 0, 1_000, body("c")));
    parent.table.pass(parent.millis + 300);
    split();
    child.table.pass(parent.millis + 600);
    parent.millis += 5_000;
    merge();

    parent.millis += 399;
    parent.expect(Kind.RESULT, new Once(1, id(1), 0, 1, Body.NONE));
    parent.millis += 1;
    parent.expect(Kind.ABSENT, new Once(1, id(1), 0, 1, Body.NONE));
  }

  @Test
  @Tag("long")
  void union_keepsAllTimersAndRefusesMore_beyondTheBound() {
    int each = ExactlyOnceTable.MAX_TIMERS / 2 + 1;
    for (int i = 0; i < each; i++) {
      parent.apply(new SetTimer(0, id(i), id(i), 1, 0, 0, body("c")));
      child.apply(new SetTimer(1, id(i), id(i), 1, 0, 0, body("c")));
    }
    parent.millis++;
    child.table.pass(parent.millis);
    merge();
    parent.table = Images.restore(parent.table.image(), 0);

    assertThat(parent.table.due(parent.millis, Integer.MAX_VALUE, Long.MAX_VALUE))
        .hasSize(2 * each);
    parent.expect(Kind.FULL, new SetTimer(2, id(0), id(0), 1, 0, 0, body("c")));
  }

  @Test
  void closedLanes_haveABoundOfTheirOwn() {
    LaneId shortest = parent.open(1);
    parent.table.closeLanes();
    for (int closed = 0;
        closed < ExactlyOnceTable.MAX_CLOSED_LANES;
        closed += ExactlyOnceTable.MAX_LANES) {
      parent.expect(Kind.NEVER, copy(0, shortest, 1, 0));
      for (int i = 1; i < ExactlyOnceTable.MAX_LANES; i++) {
        parent.open(2);
      }
      parent.expect(Kind.OPENED, new Open(2));
      parent.expect(Kind.FULL, new Open(2));
      parent.table.closeLanes();
    }

    parent.expect(Kind.EXPIRED, copy(0, shortest, 1, 0));
  }
}

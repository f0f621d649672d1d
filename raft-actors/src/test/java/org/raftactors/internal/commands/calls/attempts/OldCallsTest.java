package org.raftactors.internal.commands.calls.attempts;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.commands.calls.PendingCall;

/** A call that a lane leaves to the scan of its key is found by that scan. */
class OldCallsTest {

  private static final List<String> IDS = List.of("1", "2", "3", "4", "5");

  private final OldCalls old = new OldCalls(0);

  @Test
  void keyScan_findsACallBelowItsBeginning_whenAnotherLaneWasAmidTheKey() {
    OldCalls.Lane young = old.laneOf(0);
    OldCalls.Lane older = old.laneOf(CallQueue.YOUNG_MILLIS);
    assertThat(leaves(older, "1")).isFalse();
    assertThat(List.of(leaves(young, "3"), leaves(young, "4"), leaves(young, "5")))
        .containsExactly(false, false, true);

    assertThat(leaves(older, "2")).isTrue();

    assertThat(foundByTheScan()).contains("2", "5");
  }

  private boolean leaves(OldCalls.Lane lane, String id) {
    return old.leavesToKeyScan(lane, call(id), new SplittableRandom(1));
  }

  private List<String> foundByTheScan() {
    KeyScan scan = Objects.requireNonNull(old.nextKey(key -> true));
    List<String> found = new ArrayList<>();
    do {
      for (String id : IDS) {
        if (id.compareTo(scan.next) >= 0 && scan.passes(call(id))) {
          found.add(id);
        }
      }
    } while (scan.goRound());
    return found;
  }

  private static PendingCall call(String id) {
    return new PendingCall("k", id, Charges.CHARGE, 0, 0);
  }
}

package org.raftactors.internal.core.once;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.core.once.TestTable.body;
import static org.raftactors.internal.core.once.TestTable.id;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.once.ExactlyOnceEntry.CancelTimer;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Close;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Decide;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Fire;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Numbered;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Once;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Open;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Plain;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Prepare;
import org.raftactors.internal.core.once.ExactlyOnceEntry.SetTimer;
import org.raftactors.internal.core.once.Outcome.Kind;

/** Exact limits, which the random schedules do not reach or do not judge. */
class ExactlyOnceTableTest {
  private static final Body A = body("a");
  private static final Body B = body("b");

  private final TestTable log = new TestTable();

  @Test
  @DisplayName("53: a request that is repeated in a session is applied once")
  void lane_appliesEachNumberOnceAndInOrder() {
    LaneId lane = log.open(100);
    log.expect(Kind.EARLY, new Numbered(0, lane, 2, 1, 0, B));
    Outcome first = log.apply(new Numbered(0, lane, 1, 0, 0, A));
    assertThat(log.apply(new Numbered(0, lane, 1, 0, 0, A))).isEqualTo(first);
    log.expect(Kind.RESULT, new Numbered(0, lane, 3, 1, 0, body("c")));
    log.expect(Kind.NEVER, new Numbered(0, lane, 2, 1, 0, B));
    log.expect(Kind.DONE, new Close(lane));
    log.expect(Kind.EXPIRED, new Numbered(0, lane, 1, 0, 0, A));
    assertThat(log.applied).containsExactly("a", "c");
  }

  @Test
  void lane_takesNumbersUpToTheWindowAboveItsFloor() {
    LaneId lane = log.open(100);
    log.expect(Kind.EARLY, new Numbered(0, lane, 4_107, 0, 10, A));
    log.expect(Kind.NEVER, new Numbered(0, lane, 10, 0, 0, A));
    log.expect(Kind.RESULT, new Numbered(0, lane, 4_106, 0, 0, A));
  }

  @Test
  void lane_expires_afterItsTimeWithoutUse() {
    Numbered copy = new Numbered(0, log.open(100), 1, 0, 0, A);
    for (int use = 0; use < 3; use++) {
      log.millis += 99;
      log.expect(Kind.RESULT, copy);
    }
    log.millis += 100;
    log.expect(Kind.EXPIRED, copy);
  }

  @Test
  void questionForARecord_appliesNothingAndBindsLateCopies() {
    LaneId lane = log.open(100);
    Outcome first = log.apply(new Numbered(0, lane, 1, 0, 0, A));
    assertThat(log.apply(new Numbered(0, lane, 1, 0, 0, Body.NONE))).isEqualTo(first);
    log.expect(Kind.NEVER, new Numbered(0, lane, 2, 1, 0, Body.NONE));
    log.expect(Kind.NEVER, new Numbered(0, lane, 2, 1, 0, B));
    log.expect(Kind.ABSENT, new Once(0, id(1), 0, 100, Body.NONE));
    log.expect(Kind.ABSENT, new Prepare(0, id(1), 100, 100, Body.NONE));
    log.expect(Kind.ABSENT, new Plain(0, Body.NONE));
    assertThat(log.applied).containsExactly("a");
  }

  @Test
  void id_agesByTenSeconds_whenTimeLeaps() {
    Once once = new Once(0, id(1), 0, 10_001, A);
    Outcome first = log.apply(once);
    log.millis += 1_000_000_000;
    assertThat(log.apply(once)).isEqualTo(first);
    log.millis++;
    log.apply(once);
    assertThat(log.applied).containsExactly("a", "a");
  }

  @Test
  void oldestResults_areLostButTheirRecordsStay_beyondTheBudget() {
    TestTable small = new TestTable(2 * (KeptResults.OVERHEAD_BYTES + 1));
    LaneId lane = small.open(100);
    List<ExactlyOnceEntry> entries =
        List.of(
            new Numbered(0, lane, 1, 0, 0, A),
            new Once(0, id(1), 0, 100, A),
            new Once(0, id(2), 0, 100, A),
            new Numbered(0, lane, 2, 1, 0, A));
    entries.forEach(entry -> small.expect(Kind.RESULT, entry));
    assertThat(entries.stream().map(entry -> small.apply(entry).kind()))
        .containsExactly(Kind.LOST, Kind.LOST, Kind.RESULT, Kind.RESULT);
    small.expect(Kind.RESULT, new Numbered(0, lane, 3, 0, 2, A)); // its floor makes room
    small.expect(Kind.RESULT, entries.get(2));
    assertThat(small.applied).hasSize(5);
  }

  @Test
  void recordsWithoutResult_takeOneRange() {
    TestTable none = new TestTable(0);
    LaneId lane = none.open(100);
    for (int number = 1; number <= ExactlyOnceTable.WINDOW; number++) {
      none.apply(new Numbered(0, lane, number, number - 1L, 0, A));
    }
    assertThat(Images.bytes(none.table.image())).hasSizeLessThan(100);
  }

  @Test
  @Tag("long")
  void fullTable_refusesAndEmptiesItself() {
    fill(16_384, Kind.OPENED, number -> new Open(100));
    fill(262_144, Kind.RESULT, number -> new Once(0, id(number), 0, 100, A));
    fill(65_536, Kind.DONE, number -> new Prepare(0, id(number), 50, 50, A));
  }

  private void fill(int bound, Kind taken, LongFunction<ExactlyOnceEntry> entries) {
    LongStream.range(1, bound).forEach(number -> log.apply(entries.apply(number)));
    log.expect(taken, entries.apply(bound));
    log.millis += 50;
    log.expect(Kind.FULL, entries.apply(0));
    log.millis += 50;
    log.expect(taken, entries.apply(0));
  }

  @Test
  void timer_isSetAnewButNotAdded_atTheBound() {
    for (int number = 1; number <= 65_536; number++) {
      log.apply(new SetTimer(0, id(number), id(number), 100, 0, 0, A));
    }
    SetTimer oneMore = new SetTimer(0, id(0), id(0), 100, 0, 0, A);
    log.expect(Kind.FULL, oneMore);
    log.expect(Kind.DONE, new SetTimer(0, id(1), id(-1), 100, 0, 0, B));
    log.expect(Kind.DONE, new CancelTimer(0, id(65_536), id(-2), 100));
    log.expect(Kind.DONE, oneMore);
  }

  @Test
  void openTickets_areBoundedInBytes() {
    Body large = Body.of(Command.of(new byte[(4 << 20) - 1]));
    for (int number = 1; number <= 16; number++) {
      log.expect(Kind.DONE, new Prepare(0, id(number), 100, 100, large));
    }
    log.expect(Kind.FULL, new Prepare(0, id(0), 100, 100, A));
    log.expect(Kind.ROLLED_BACK, new Decide(0, id(1), false, Body.NONE));
    log.expect(Kind.DONE, new Prepare(0, id(0), 100, 100, large));
  }

  @Test
  void ticket_keepsItsFirstDecisionForATime() {
    log.expect(Kind.DONE, new Prepare(0, id(1), 10, 100, A));
    log.expect(Kind.MISMATCH, new Prepare(0, id(1), 10, 100, B));
    log.expect(Kind.EARLY, new Decide(0, id(1), true, B));
    Outcome first = log.apply(log.commit(id(1)));
    log.millis += 99;
    assertThat(log.apply(new Decide(0, id(1), false, Body.NONE))).isEqualTo(first);
    log.millis++;
    log.expect(Kind.ABSENT, log.commit(id(1)));
    assertThat(log.applied).containsExactly("a");
  }

  @Test
  @DisplayName("S-9: an open ticket ends")
  void ticket_expires_inAnIdlePartition() {
    log.apply(new Prepare(0, id(1), 60_000, 100, A));
    log.millis += 60_000;
    log.expect(Kind.EXPIRED, log.commit(id(1)));
  }

  @Test
  void dueTimers_comeEarliestFirst_withinTheLimits() {
    assertThat(log.table.nextDueMillis()).isEqualTo(Long.MAX_VALUE);
    log.apply(new SetTimer(0, id(1), id(1), 100, log.millis + 20, 5, B));
    log.apply(new SetTimer(0, id(2), id(2), 100, 0, 10, A));
    assertThat(log.table.nextDueMillis()).isEqualTo(log.millis + 10);
    assertThat(log.table.due(log.millis + 19, 9, 99)).map(Fire::body).containsExactly(A);
    assertThat(log.table.due(log.millis + 20, 9, 99)).map(Fire::body).containsExactly(A, B);
    assertThat(log.table.due(log.millis + 20, 1, 99)).hasSize(1);
    assertThat(log.table.due(log.millis + 20, 9, 0)).hasSize(1);
  }

  @Test
  void fire_doesNothing_afterItsTimerWasSetAnew() {
    log.apply(new SetTimer(0, id(1), id(1), 100, 0, 0, A));
    Fire old = log.table.due(log.millis, 1, 0).get(0);
    log.apply(new SetTimer(0, id(1), id(2), 100, 0, 0, A));
    log.expect(Kind.ABSENT, old);
  }

  @Test
  void restoredBackup_hasAllButTheLanes() {
    Numbered inLane = new Numbered(0, log.open(100), 1, 0, 0, A);
    Once once = new Once(0, id(1), 0, 100, A);
    Outcome first = log.apply(once);
    log.apply(new Prepare(0, id(1), 100, 100, B));
    log.apply(new SetTimer(0, id(1), id(2), 100, 0, 0, B));
    log.table = Images.restore(log.table.image().forRestoredBackup(), Long.MAX_VALUE);
    log.expect(Kind.EXPIRED, inLane);
    assertThat(log.apply(once)).isEqualTo(first);
    log.expect(Kind.RESULT, log.commit(id(1)));
    assertThat(log.table.nextDueMillis()).isEqualTo(log.millis);
  }

  @Test
  void largeImage_comesBackFromSmallSections() {
    LaneId lane = log.open(100);
    for (int number = 1; number <= ExactlyOnceTable.WINDOW; number++) {
      log.apply(new Numbered(0, lane, number, 0, 0, A));
    }
    ExactlyOnceImage image = log.table.image();
    List<Integer> sizes = new ArrayList<>();
    image.writeTo((id, bytes) -> sizes.add(bytes.length));
    assertThat(sizes).hasSize(3).allMatch(size -> size <= 64 * 1024);
    assertThat(Images.bytes(Images.restore(image, Long.MAX_VALUE).image()))
        .isEqualTo(Images.bytes(image));
  }

  @Test
  void largeResults_areDroppedBeforeSmallOnes() {
    TestTable small = new TestTable(1 << 20);
    Once payment = new Once(0, id(0), 0, 100, A);
    small.apply(payment);
    Body large = body("x".repeat(100_000));
    for (int i = 1; i <= 40; i++) {
      small.apply(new Once(0, id(i), 0, 100, large));
    }
    small.table.trimResults(300_000);

    small.expect(Kind.RESULT, payment);
    small.expect(Kind.LOST, new Once(0, id(1), 0, 100, large));
    small.expect(Kind.RESULT, new Once(0, id(40), 0, 100, large));
  }

  @Test
  void largeResult_isKept_inATableThatIsFullOfSmallOnes() {
    TestTable small = new TestTable(100_000);
    for (int i = 1; i <= 2_000; i++) {
      small.apply(new Once(0, id(i), 0, 100, A));
    }
    Once large = new Once(0, id(0), 0, 100, body("x".repeat(5_000)));
    small.apply(large);
    small.expect(Kind.RESULT, large);
  }

  @Test
  void session_losesItsResultsInOrder_whenALaterOneIsLarge() {
    TestTable small = new TestTable(10_000);
    LaneId lane = small.open(100);
    small.apply(new Numbered(0, lane, 1, 0, 0, A));
    small.apply(new Numbered(0, lane, 2, 0, 0, body("x".repeat(20_000))));
    small.apply(new Numbered(0, lane, 3, 0, 0, A));
    small.table = Images.restore(small.table.image(), 10_000);

    small.expect(Kind.LOST, new Numbered(0, lane, 1, 0, 0, A));
    small.expect(Kind.LOST, new Numbered(0, lane, 2, 0, 0, A));
    small.expect(Kind.RESULT, new Numbered(0, lane, 3, 0, 0, A));
  }
}

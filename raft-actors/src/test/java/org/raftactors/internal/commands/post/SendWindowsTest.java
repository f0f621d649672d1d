package org.raftactors.internal.commands.post;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.KeyRange;
import org.raftactors.internal.support.util.KeySpace;

/** Callers that never rest, and a lane whose deliveries take the time that the test chooses. */
class SendWindowsTest {

  private static final KeyRange TARGET = new KeyRange(new KeySpace(1), 0, -1);
  private static final long WEIGHT = 200;
  private static final long MILLIS = 1_000_000;

  private long now;
  private long backlog;
  private long queued;
  private long waited;
  private boolean isOwn;
  private int refusals;
  private int wakeUps;
  private final SendWindows windows = new SendWindows(() -> now, () -> wakeUps++);
  private final SendWindows.Window window = windows.of(TARGET);

  SendWindowsTest() {
    window.laneBegan(() -> backlog + queued);
  }

  /** Returns the letters that callers may send in a round, or 10,000 without a limit. */
  private int fill() {
    int letters = 0;
    for (boolean waits = windows.beginRound(now - waited); !waits && letters < 10_000; letters++) {
      assertThat(windows.admits(TARGET, isOwn, WEIGHT)).isTrue();
      queued += WEIGHT;
      waits = windows.hasRoundFilledOne();
    }
    return letters;
  }

  /** Returns the letters of the last delivery. */
  private int deliver(int times, long latencyMillis, long microsOfLetter) {
    int letters = 0;
    for (int i = 0; i < times; i++) {
      queued = 0;
      window.delivering(Long.MAX_VALUE);
      letters = Math.min(fill(), (int) Math.max(1, 1_000_000 / microsOfLetter));
      if (!windows.beginRound(now - waited) && !windows.admits(TARGET, isOwn, WEIGHT)) {
        refusals++;
      }
      now += latencyMillis * MILLIS + letters * microsOfLetter * 1_000;
      window.arrived(letters, letters * WEIGHT, false);
    }
    return letters;
  }

  @ParameterizedTest
  @CsvSource({"2, 10, 2622, 2622", "2, 1000, 90, 110", "2, 300000, 1, 2", "300, 100, 1000, 2622"})
  void window_followsTheTimeOfItsLettersAndNotTheLatency(
      long latencyMillis, long microsOfLetter, int least, int most) {
    deliver(20, 1, 1);

    assertThat(deliver(100, latencyMillis, microsOfLetter)).isBetween(least, most);
  }

  @Test
  void silentTarget_holdsCallersOnlyOnce_untilItTakesADelivery() {
    window.delivering(Long.MAX_VALUE);
    fill();
    now += 300 * MILLIS;
    assertThat(fill()).isZero();

    now += 200 * MILLIS;
    assertThat(fill()).isEqualTo(10_000);
    window.failed();
    window.delivering(Long.MAX_VALUE);
    assertThat(fill()).isEqualTo(10_000);

    window.arrived(1, WEIGHT, false);
    window.delivering(Long.MAX_VALUE);
    assertThat(fill()).isLessThan(10);
  }

  @ParameterizedTest
  @CsvSource({"120, 20", "200, 0", "200, 20", "300, 0"})
  void window_growsWithoutARefusal_onALongWay(long latencyMillis, int quickDeliveriesBefore) {
    deliver(quickDeliveriesBefore, 1, 1);
    waited = 1_500 * MILLIS;

    assertThat(deliver(150, latencyMillis, 10)).isGreaterThan(1_000);
    assertThat(refusals).isZero();
  }

  @ParameterizedTest
  @CsvSource({"1000, 1500, false", "50000, 1500, true", "500000, 1500, true", "500000, 400, false"})
  void window_refuses_ifCallersWaitLongForSlowLetters(long micros, long wait, boolean refuses) {
    waited = wait * MILLIS;
    deliver(60, 2, micros);

    assertThat(refusals > 0).isEqualTo(refuses);
  }

  @Test
  void window_growsWithoutARefusal_ifAnIdlePartitionBeginsWithALongWait() {
    deliver(1, 120, 10);
    now += 60_000 * MILLIS;
    waited = 600 * MILLIS;

    assertThat(deliver(150, 120, 10)).isGreaterThan(1_000);
    assertThat(refusals).isZero();
  }

  @Test
  void slowWindow_refusesNobody_whileThePartitionSendsMuchElsewhere() {
    waited = 1_500 * MILLIS;
    for (int i = 0; i < 60; i++) {
      deliver(1, 2, 100_000);
      for (int letters = 0; letters < 20; letters++) {
        windows.admits(new KeyRange(new KeySpace(1), 0, 1), false, WEIGHT);
      }
    }

    assertThat(refusals).isZero();
  }

  @Test
  void slowWindow_refusesNobody_withinItsOwnPartition() {
    isOwn = true;
    waited = 1_500 * MILLIS;
    deliver(60, 2, 100_000);

    assertThat(refusals).isZero();
  }

  @Test
  void window_goesOnRefusing_untilADeliveryIsQuick() {
    waited = 1_500 * MILLIS;
    deliver(60, 2, 100_000);
    waited = 0;
    refusals = 0;
    deliver(60, 2, 100_000);
    assertThat(refusals).isEqualTo(60);

    deliver(1, 2, 100);
    refusals = 0;
    deliver(60, 2, 100);
    assertThat(refusals).isZero();
  }

  @Test
  void shortHeap_narrowsAWindowButLeavesItOpen() {
    deliver(20, 1, 1);
    for (int i = 0; i < 20; i++) {
      window.delivering(Long.MAX_VALUE);
      window.arrived(100, 100 * WEIGHT, true);
    }

    assertThat(deliver(1, 1, 1)).isBetween(40, 170);
  }

  @Test
  void backlog_leavesCallersAPartOfEachDelivery() {
    deliver(20, 1, 1);
    backlog = Integer.MAX_VALUE;
    window.delivering(40_000);
    assertThat(fill()).isEqualTo(50);
    assertThat(fill()).isZero();

    wakeUps = 0;
    window.delivering(40_000);
    assertThat(wakeUps).isOne();
    assertThat(fill()).isEqualTo(50);
  }
}

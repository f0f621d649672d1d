package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MissedTimeTest {
  private static final long MILLI = 1_000_000;
  private static final long EPOCH = 1_800_000_000_000L;

  private final MissedTime missed = new MissedTime();

  private void look(long monotonicMillis, long wallMillis) {
    missed.look(monotonicMillis * MILLI, EPOCH + wallMillis);
  }

  @Test
  void drift_isNoMissedTime() {
    for (int tick = 0; tick < 100; tick++) {
      look(tick * 100L, tick * 110L);
    }
    assertThat(missed.since(0)).isZero();
  }

  @Test
  void suspensions_addUpForEarlierReadings() {
    look(100, 100);
    look(200, 1_200);
    look(300, 1_800);
    assertThat(missed.since(100 * MILLI)).isEqualTo(1_500 * MILLI);
    assertThat(missed.since(300 * MILLI)).isZero();
  }

  @Test
  void lateReadingOfTheWallClock_isTakenBackByTheNextLook() {
    look(100, 100);
    look(200, 290);
    look(300, 300);
    assertThat(missed.since(100 * MILLI)).isZero();
  }

  @Test
  void suspension_counts_afterTheWallClockWasSetBack() {
    look(100, 100);
    look(200, 300);
    look(300, -9_000);
    look(400, -7_900);
    assertThat(missed.since(300 * MILLI)).isEqualTo(1_000 * MILLI);
  }
}

package org.raftactors.internal.commands.post;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class IdGrowthTest {

  private static final long SECOND = 1_000;
  private static final long HOUR = 3_600 * SECOND;
  private static final long ZERO = 1_800_000_000_000L;

  /** The disk for one id of 120 bytes in each second of 36 hours. */
  private static final long FULL_SIZE = 13 * 120 * 36 * 3_600L;

  private long now;
  private final IdGrowth growth = new IdGrowth(24 * HOUR, () -> now, () -> ZERO + now);

  private void store(int perSecond, long duration, long ageAtStart) {
    for (long end = now + duration; now < end; now += SECOND) {
      for (int id = 0; id < perSecond; id++) {
        growth.stored(ZERO + now, 20, Math.min(36 * HOUR, ageAtStart + now));
      }
    }
  }

  private double needed() {
    return growth.problem(0).map(it -> it.figures().get("neededBytes")).orElse(0L)
        / (double) FULL_SIZE;
  }

  @Test
  void forecast_shrinksAsTheIdsGrow_untilTheRateRises() {
    store(1, HOUR / 12, 0);
    assertThat(needed()).isBetween(0.99, 1.0);
    assertThat(growth.problem(FULL_SIZE)).isEmpty();

    store(1, 18 * HOUR, 0);
    assertThat(needed()).isBetween(0.49, 0.5);

    store(1, 20 * HOUR, 0);
    assertThat(needed()).isZero();

    store(3, HOUR / 12, 0);
    assertThat(needed()).isBetween(1.99, 2.0);
  }

  @Test
  void forecast_countsTheIdsThatWereStoredBeforeTheStart() {
    store(1, HOUR / 12, 27 * HOUR);

    assertThat(needed()).isBetween(0.24, 0.25);
  }

  @Test
  void forecast_endsWithTheWrites() {
    store(1, HOUR, 0);
    now += HOUR / 12;

    assertThat(needed()).isZero();
  }

  @Test
  void forecast_leavesOutOldEntries() {
    growth.stored(ZERO - HOUR, 20, 0);
    now += HOUR / 12;

    assertThat(needed()).isZero();
  }
}

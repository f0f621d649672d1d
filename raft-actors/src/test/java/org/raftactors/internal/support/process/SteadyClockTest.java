package org.raftactors.internal.support.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SteadyClockTest {

  private static final long ZERO = 1_800_000_000_000L;
  private static final long HOUR = 3_600_000;

  private long passed;
  private long wrong;
  private final SteadyClock clock =
      new SteadyClock(() -> TimeUnit.MILLISECONDS.toNanos(passed), () -> ZERO + passed + wrong);

  /** Reads the clock each second, and returns by how much it has leapt in the end. */
  private long leapAfter(int seconds) {
    long millis = clock.millis();
    for (int second = 0; second < seconds; second++) {
      passed += 1_000;
      millis = clock.millis();
    }
    return millis - ZERO - passed;
  }

  @Test
  void leaps_areIgnored_whenEachIsUndoneWithinAMinute() {
    for (int leaps = 0; leaps < 3; leaps++) {
      wrong = HOUR;
      assertThat(leapAfter(60)).isZero();
      wrong = 0;
      assertThat(leapAfter(1)).isZero();
    }
  }

  @Test
  void leap_isFollowedOnlyAsFarAsItHasLasted() {
    wrong = HOUR;
    assertThat(leapAfter(50)).isZero();
    wrong = 5 * HOUR;
    assertThat(leapAfter(60)).isEqualTo(HOUR);
    assertThat(leapAfter(30)).isEqualTo(5 * HOUR);
  }

  @Test
  void clock_keepsFollowing_whenTheLeapsNeverEnd() {
    for (int leaps = 0; leaps < 100; leaps++) {
      wrong += HOUR;
      assertThat(leapAfter(30)).isBetween(wrong - 5 * HOUR, wrong);
    }
  }

  @Test
  void leapBackwardAndItsUndoing_areFollowedAtOnce() {
    wrong = -HOUR;
    assertThat(leapAfter(0)).isEqualTo(-HOUR);
    assertThat(leapAfter(60)).isEqualTo(-HOUR);
    wrong = 0;
    assertThat(leapAfter(0)).isZero();
  }

  @Test
  void leap_isIgnored_afterTheClockWasSetBackForGood() {
    wrong = -HOUR;
    leapAfter(70);
    wrong = 0;
    assertThat(leapAfter(60)).isEqualTo(-HOUR);
  }

  @ParameterizedTest
  @ValueSource(longs = {-2_000, 2_000})
  void shortLeapBackward_doesNotReturn_whenItIsUndoneInexactly(long rest) {
    wrong = -HOUR;
    leapAfter(10);
    wrong = rest;
    for (int second = 0; second < 140; second++) {
      assertThat(leapAfter(1)).isBetween(-2_000L, 2_000L);
    }
    assertThat(leapAfter(0)).isEqualTo(rest);
  }

  @Test
  void smallSteps_areFollowedAtOnce() {
    for (int steps = 0; steps < 5; steps++) {
      wrong += 900;
      assertThat(leapAfter(0)).isEqualTo(wrong);
    }
  }
}

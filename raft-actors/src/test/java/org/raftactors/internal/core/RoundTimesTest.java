package org.raftactors.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RoundTimesTest {

  private static final long TICK = RoundTimes.RESOLUTION;

  private final RoundTimes times = new RoundTimes(5);

  @Test
  void confirmed_returnsTheTimeWhenTheRoundLeft() {
    times.sent(1, 10 * TICK);
    times.sent(2, 20 * TICK);
    times.sent(3, 30 * TICK);
    assertThat(times.confirmed(0)).isEqualTo(5);
    assertThat(times.confirmed(2)).isEqualTo(20 * TICK);
    assertThat(times.confirmed(2)).isEqualTo(20 * TICK);
    assertThat(times.confirmed(3)).isEqualTo(30 * TICK);
  }

  @Test
  void simultaneousRounds_countAsTheFirstOfThem() {
    times.sent(1, 10 * TICK);
    times.sent(2, 11 * TICK - 1);
    times.sent(3, 11 * TICK);
    assertThat(times.confirmed(2)).isEqualTo(10 * TICK);
    assertThat(times.confirmed(3)).isEqualTo(11 * TICK);
  }

  @Test
  void surplusRounds_countAsOlder() {
    int sent = 3 * RoundTimes.MOST;
    for (int round = 1; round <= sent; round++) {
      times.sent(round, round * TICK);
    }
    assertThat(times.confirmed(sent)).isEqualTo(RoundTimes.MOST * TICK);
    times.sent(sent + 1, (sent + 1) * TICK);
    assertThat(times.confirmed(sent + 1)).isEqualTo((sent + 1) * TICK);
  }
}

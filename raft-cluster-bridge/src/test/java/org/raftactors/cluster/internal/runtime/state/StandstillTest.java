package org.raftactors.cluster.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A process that was suspended, on either clock. */
class StandstillTest {

  private long nanos = Long.MAX_VALUE;
  private long millis = 1_000_000;
  private final Standstill standstill = new Standstill(() -> nanos, () -> millis);

  private void pass(long onMonotonic, long onWall) {
    nanos += onMonotonic * 1_000_000;
    millis += onWall;
  }

  @Test
  void longGapOnEitherClock_isNoticed_untilTheOthersWereAsked() {
    standstill.watch(Duration.ofSeconds(2));
    for (int i = 0; i < 10; i++) {
      pass(2_000, 2_000);
      assertThat(standstill.isRuledOut()).isTrue();
    }
    pass(2_001, 0);
    assertThat(standstill.isRuledOut()).isFalse();
    assertThat(standstill.isRuledOut()).isFalse();
    standstill.goOn(1);
    assertThat(standstill.isRuledOut()).isTrue();
    pass(0, 2_001);
    assertThat(standstill.isRuledOut()).isFalse();
  }

  @Test
  void nextGap_isNotRuledOut_byAnswersToTheLastOne() {
    standstill.watch(Duration.ofSeconds(2));
    pass(2_001, 2_001);
    long asked = standstill.count();
    pass(2_001, 2_001);
    standstill.goOn(asked);
    assertThat(standstill.isRuledOut()).isFalse();
    standstill.goOn(standstill.count());
    assertThat(standstill.isRuledOut()).isTrue();
  }

  @Test
  void wallClockSetBack_isNoStandstill() {
    standstill.watch(Duration.ofSeconds(2));
    pass(1, -3_600_000);
    assertThat(standstill.isRuledOut()).isTrue();
  }
}

package org.raftactors.internal.support.util;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackOffTest {

  @Test
  void pause_doublesUpToTheBound() {
    assertThat(Stream.iterate(BackOff.of(1, 9), BackOff::doubled).limit(6).map(BackOff::pause))
        .containsExactly(1L, 2L, 4L, 8L, 9L, 9L);
  }

  @Test
  void pause_doesNotOverflow_withAHugeBound() {
    BackOff backOff = BackOff.of(Duration.ofSeconds(1), Duration.ofDays(1_000_000));
    for (int i = 0; i < 100; i++) {
      backOff = backOff.doubled();
      assertThat(backOff.duration()).isPositive();
    }
    assertThat(backOff.isLongest()).isTrue();
  }

  @Test
  void reset_returnsToTheFirstPause() {
    BackOff fresh = BackOff.of(3, 100);
    assertThat(fresh.doubled().doubled().reset()).isEqualTo(fresh);
    assertThat(fresh.reset()).as("a success on the hot path allocates nothing").isSameAs(fresh);
  }
}

package org.raftactors.internal.core.once;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HybridClockTest {
  private final HybridClock clock = new HybridClock();

  @Test
  void stamps_countOn_whileTheWallClockIsBehind() {
    List<Long> stamps = Stream.of(100L, 100L, 50L, 101L).map(clock::next).toList();
    assertThat(stamps).map(HybridClock::millis).containsExactly(100L, 100L, 100L, 101L);
    assertThat(stamps).map(stamp -> (int) (stamp & 0xfffff)).containsExactly(0, 1, 2, 0);
  }

  @Test
  void stamp_followsAnObservedOne() {
    long other = new HybridClock().next(500);
    clock.observe(other);
    assertThat(clock.next(100)).isEqualTo(other + 1);
  }

  @Test
  void stamps_stillRise_afterAnAbsurdOne() {
    clock.observe(Long.MAX_VALUE);
    assertThat(clock.next(Long.MAX_VALUE)).isPositive().isLessThan(clock.next(100));
  }
}

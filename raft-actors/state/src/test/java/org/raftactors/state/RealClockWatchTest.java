package org.raftactors.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class RealClockWatchTest {

  private static final long NEVER = 600_000;

  private long real;

  /** Runs a command in each real millisecond, and returns when the watch objects. */
  private long objection(LongUnaryOperator virtual) {
    var watch = new RealClockWatch(() -> real);
    real = 0;
    while (real < NEVER && !watch.isFollowedBy(virtual.applyAsLong(real))) {
      real++;
    }
    return real;
  }

  @Test
  void watch_objects_ifTimesComeFromTheRealClock() {
    assertThat(objection(now -> now + 2_592_000_000L)).isEqualTo(3_000);
    assertThat(objection(now -> now / 2_000 * 2_000)).isEqualTo(60_000);
  }

  @Test
  void watch_acceptsAnyNumberOfCommands_atAnotherPace() {
    assertThat(objection(now -> 10_000 * now)).isEqualTo(NEVER);
    assertThat(objection(now -> now + now / 10)).isEqualTo(NEVER);
    assertThat(objection(now -> now / 2)).isEqualTo(NEVER);
  }
}

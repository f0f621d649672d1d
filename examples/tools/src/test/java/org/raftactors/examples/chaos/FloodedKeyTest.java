package org.raftactors.examples.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.chaos.FloodedKey.ROUND;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.chaos.Trial.Promise;
import org.raftactors.examples.chaos.Trial.Step;

class FloodedKeyTest {

  private static final long BEFORE = 100 * ROUND;

  private static boolean passes(FloodedKey key, long value) {
    Findings findings = new Findings();
    OnceJudge.floods(List.of(key), Map.of(key.key(), value), findings);
    return findings.violations().isEmpty();
  }

  private static Step once(long sum) {
    return new Step(Promise.ONCE, BEFORE + sum, 0);
  }

  @Test
  void key_holdsExactlyItsRounds_whenAllWereAnswered() {
    FloodedKey key = new FloodedKey("a", 100, List.of(), false);
    assertThat(passes(key, BEFORE)).isTrue();
    for (long off : List.of(1L, -1L, 0x1000L, ROUND, -ROUND, 0x10000L)) {
      assertThat(passes(key, BEFORE + off)).as("off by %s", off).isFalse();
    }
  }

  @Test
  void key_mayHaveFurtherStepsOnce_whenItsNodeDidNotReportTheEnd() {
    FloodedKey key = new FloodedKey("a", 100, List.of(), true);
    assertThat(passes(key, BEFORE)).isTrue();
    assertThat(passes(key, BEFORE + 3 * ROUND + 0x11)).isTrue();
    assertThat(passes(key, BEFORE + 3 * ROUND + 0x21)).isFalse();
    assertThat(passes(key, BEFORE - 0x1000)).isFalse();
  }

  @Test
  void failedRound_isJudgedStepByStep() {
    List<Step> last =
        List.of(
            once(1), new Step(Promise.NEVER, 0, 0), once(0x101), new Step(Promise.UNKNOWN, 0, 0));
    FloodedKey key = new FloodedKey("a", 100, last, false);
    assertThat(key.acknowledged()).isEqualTo(402);
    assertThat(passes(key, BEFORE + 0x101)).isTrue();
    assertThat(passes(key, BEFORE + 0x1101)).isTrue();
    for (long wrong : List.of(0x1L, 0x111L, 0x102L, 0x2101L)) {
      assertThat(passes(key, BEFORE + wrong)).as("%#x", wrong).isFalse();
    }
  }

  @Test
  void steps_mustBeAppliedInOrder() {
    List<Step> swapped = List.of(once(0x11), once(0x10), once(0x111), once(0x1111));
    assertThat(passes(new FloodedKey("a", 100, swapped, false), BEFORE + ROUND)).isFalse();
  }

  @Test
  void commands_followFromTheNumber() {
    assertThat(FloodedKey.commands(0)).isZero();
    assertThat(FloodedKey.commands(BEFORE)).isEqualTo(400);
    assertThat(FloodedKey.commands(BEFORE + 0x1101)).isEqualTo(403);
  }
}

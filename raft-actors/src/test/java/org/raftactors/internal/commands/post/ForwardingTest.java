package org.raftactors.internal.commands.post;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.post.Letter;

class ForwardingTest {
  private long now;
  private final Forwarding forwarding = new Forwarding(() -> now);

  private void forward(String from, String to, int everyNth) {
    for (long i = 1; i <= 60; i++) {
      forwarding.count(1, List.of(new Letter(from, to, i * everyNth, 0, 0, 1)));
    }
  }

  @Test
  void onlyRings_areCycles_untilTheyRest() {
    for (String pair : List.of("ab", "bc", "ca", "cd", "de", "fa", "ss", "yx")) {
      forward(pair.substring(0, 1), pair.substring(1), 1);
    }
    forward("x", "y", 2); // A caller begins each exchange.

    assertThat(Forwarding.inCycles(forwarding.busy()))
        .map(pair -> pair.from() + pair.to())
        .containsExactly("ab", "bc", "ca", "ss");
    now += Duration.ofSeconds(20).toNanos();
    assertThat(forwarding.busy()).isEmpty();
  }

  @Test
  void fullTable_makesRoom_afterAPeriod() {
    for (int i = 0; i < 10_000; i++) {
      forwarding.count(1, List.of(new Letter("k" + i, "bank", 1, 0, 0, 1)));
    }
    forward("a", "a", 1);
    assertThat(forwarding.busy()).isEmpty();

    now += Duration.ofSeconds(10).toNanos();
    forward("a", "a", 1);
    assertThat(forwarding.busy()).hasSize(1);
  }
}

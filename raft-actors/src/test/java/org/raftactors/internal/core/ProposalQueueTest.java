package org.raftactors.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProposalQueueTest {

  private static final long MILLI = 1_000_000;

  @Test
  void queue_takesABurst_afterLightLoad() {
    ProposalQueue queue = new ProposalQueue(500 * MILLI);
    queue.appended(1, 1, 0, 0);
    queue.applied(1, 100 * MILLI);

    assertThat(queue.isFull(100_000, 100 * MILLI)).isFalse();
  }

  @Test
  void congestedQueue_takesWhatTheMeasuredRateAllows() {
    ProposalQueue queue = new ProposalQueue(500 * MILLI);
    queue.appended(400, 400, 0, 0);
    queue.applied(400, 400 * MILLI);

    assertThat(queue.isFull(500, 400 * MILLI)).isFalse();
    assertThat(queue.isFull(501, 400 * MILLI)).isTrue();
    assertThat(queue.retryAfter(500, 400 * MILLI)).isEqualTo(250 * MILLI);
    assertThat(queue.isFull(501, 900 * MILLI)).as("at rest again").isFalse();
  }

  @Test
  void rate_ignoresIdleTimeAndFollowsAChange() {
    DrainRate rate = new DrainRate();
    rate.drained(10, 10 * MILLI);
    long now = 60_000 * MILLI;
    rate.filled(now);
    rate.drained(10, now + 10 * MILLI);
    assertThat(rate.timeFor(100, now + 10 * MILLI)).isEqualTo(100 * MILLI);

    for (int i = 2; i <= 200; i++) {
      rate.drained(1, now + i * 10L * MILLI);
    }
    assertThat(rate.timeFor(100, now + 2000 * MILLI)).isBetween(950 * MILLI, 1000 * MILLI);
  }
}

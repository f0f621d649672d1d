package org.raftactors.journal.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Runs {@link LeaseRun}; {@code -Dlease.runs=10000} runs more schedules. */
class LeaseSimulationTest {

  @Test
  void holders_neverOverlap_despiteAllFaults() {
    int runs = Integer.getInteger("lease.runs", 20);
    Map<String, Integer> counts = new TreeMap<>();

    for (long seed = 0; seed < runs; seed++) {
      LeaseRun.run(seed).forEach((what, count) -> counts.merge(what, count, Integer::sum));
    }

    assertThat(counts)
        .containsOnlyKeys("grant", "refusal", "failure", "loss", "restart")
        .allSatisfy((what, count) -> assertThat(count).as(what).isGreaterThan(2 * runs));
  }
}

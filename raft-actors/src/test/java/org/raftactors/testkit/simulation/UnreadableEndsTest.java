package org.raftactors.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the schedules that combine the unreadable end of a journal with other faults. */
@Tag("long")
class UnreadableEndsTest {

  private static final int SCHEDULES = 1_000;
  private static final int ENOUGH = 2;
  private static final List<String> COMBINATIONS =
      List.of(
          "loses its last write, which its leader lacks",
          "distrusts the end of its journal while the members change",
          "trusts its journal again");

  @Test
  void unreadableEnds_meetLaggingDisksAndChangesOfMembers() {
    Map<String, Integer> counts = new HashMap<>();
    for (int seed = 1; seed <= SCHEDULES && !isEnough(counts); seed++) {
      List<String> trace = Simulation.trace(seed);
      for (String combination : COMBINATIONS) {
        if (trace.stream().anyMatch(line -> line.endsWith(combination))) {
          counts.merge(combination, 1, Integer::sum);
        }
      }
    }
    assertThat(isEnough(counts)).as("schedules with each combination: %s", counts).isTrue();
  }

  private static boolean isEnough(Map<String, Integer> counts) {
    return COMBINATIONS.stream().allMatch(each -> counts.getOrDefault(each, 0) >= ENOUGH);
  }
}

package org.raftactors.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.testkit.simulation.plan.Plan;
import org.raftactors.testkit.simulation.world.Misbehaviour;
import org.raftactors.testkit.simulation.world.Trace;

/** Schedules in which replicas lose their disks. {@code -Dlost.seeds} sets their number. */
@Tag("long")
class LostDisksTest {

  private static final int SEEDS = Integer.getInteger("lost.seeds", 200);
  private static final int TRACED = 20;
  private static final int SEARCHED = 200;
  private static final int ENOUGH = 3;

  @Test
  void schedules_areSafeAndComeToRest_whenDisksAreLost() {
    List<String> failures = new ArrayList<>();
    for (long seed = 1; seed <= SEEDS; seed++) {
      SimulationResult result = Simulation.run(Plan.draw(seed).withLostDisks());
      if (result.violation() != null) {
        failures.add("seed " + seed + ": " + result.violation());
      }
    }
    assertThat(failures).isEmpty();
  }

  @Test
  void schedules_loseDisksWhileAJournalIsDistrusted() {
    int both = 0;
    for (long seed = 1; seed <= SEARCHED && both < ENOUGH; seed++) {
      Trace trace = new Trace();
      Simulation.play(Plan.draw(seed).withLostDisks(), Misbehaviour.NONE, trace);
      boolean coincide =
          trace.lines().stream().anyMatch(line -> line.endsWith("while a journal is distrusted"));
      both += coincide ? 1 : 0;
    }
    assertThat(both).isEqualTo(ENOUGH);
  }

  @Test
  void schedules_loseDisksOfVotersAndOfRejoiningReplicas() {
    List<String> lines = new ArrayList<>();
    for (long seed = 1; seed <= TRACED; seed++) {
      Trace trace = new Trace();
      Simulation.play(Plan.draw(seed).withLostDisks(), Misbehaviour.NONE, trace);
      trace.lines().stream().filter(line -> line.contains("loses its disk")).forEach(lines::add);
    }
    assertThat(lines)
        .anyMatch(line -> line.endsWith("loses its disk"))
        .anyMatch(line -> line.endsWith("before it counts"));
  }
}

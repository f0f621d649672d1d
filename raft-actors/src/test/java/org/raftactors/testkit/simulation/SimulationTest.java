package org.raftactors.testkit.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.testkit.simulation.check.Request;
import org.raftactors.testkit.simulation.plan.Fault;
import org.raftactors.testkit.simulation.plan.Plan;
import org.raftactors.testkit.simulation.world.Misbehaviour;
import org.raftactors.testkit.simulation.world.Trace;

/**
 * Some thousand schedules of the core. A failure prints its seed and the smallest schedule that was
 * found to fail alike; {@code -Dsimulation.seed} shows the whole trace of that seed.
 */
class SimulationTest {

  private static final long SERIES = Long.getLong("simulation.series", 20261121);
  private static final int SCHEDULES = Integer.getInteger("simulation.schedules", 1_000);
  private static final int QUICK_SCHEDULES = 60;
  private static final int ENOUGH_FOR_EVERYTHING = 1_000;

  @Test
  @DisplayName("35, 51: random schedules keep every property and come to rest")
  @Tag("long")
  void randomSchedules_areSafeAndComeToRest() {
    Set<Fault.Kind> faults = EnumSet.noneOf(Fault.Kind.class);
    Set<Request.Kind> requests = EnumSet.of(Request.Kind.TRANSFER); // planned as a fault
    long committed = 0;
    long operations = 0;
    int undecided = 0;
    for (int i = 0; i < SCHEDULES; i++) {
      long seed = Simulation.seed(SERIES, i);
      SimulationResult result = holds(seed);
      committed += result.committed();
      operations += result.operations();
      undecided += result.undecided() ? 1 : 0;
      if (i < ENOUGH_FOR_EVERYTHING) {
        Plan plan = Plan.draw(seed);
        plan.operations().forEach(operation -> requests.add(operation.kind()));
        plan.faults().forEach(fault -> faults.add(fault.kind()));
      }
    }
    assertThat(committed).as("committed in all schedules").isGreaterThan(20L * SCHEDULES);
    assertThat(operations).as("operations in all schedules").isGreaterThan(20L * SCHEDULES);
    assertThat(undecided).as("schedules without a verdict").isLessThan(1 + SCHEDULES / 100);
    if (SCHEDULES >= ENOUGH_FOR_EVERYTHING) {
      assertThat(faults).containsExactlyInAnyOrder(Fault.Kind.values());
      assertThat(requests).containsExactlyInAnyOrder(Request.Kind.values());
    }
  }

  @Test
  void firstSchedules_areSafeAndComeToRest() {
    long committed = 0;
    for (int i = 0; i < QUICK_SCHEDULES; i++) {
      committed += holds(Simulation.seed(SERIES, i)).committed();
    }
    assertThat(committed).as("committed in all schedules").isGreaterThan(20L * QUICK_SCHEDULES);
  }

  @Test
  @EnabledIfSystemProperty(named = "simulation.seed", matches = ".+")
  void chosenSeed_isReplayed() {
    long seed = Long.parseLong(System.getProperty("simulation.seed"));
    Simulation.trace(seed).forEach(System.out::println);
    holds(seed);
  }

  private static SimulationResult holds(long seed) {
    SimulationResult result = Simulation.run(seed);
    if (result.violation() != null) {
      throw new AssertionError(Simulation.explain(seed).toString(), result.violation());
    }
    return result;
  }

  @Test
  void someSchedules_changeTheirMembers() {
    int changing = 0;
    for (int i = 0; i < ENOUGH_FOR_EVERYTHING; i++) {
      changing += Plan.draw(Simulation.seed(SERIES, i)).changesMembers() ? 1 : 0;
    }
    assertThat(changing).isBetween(ENOUGH_FOR_EVERYTHING / 6, ENOUGH_FOR_EVERYTHING / 3);
  }

  @Test
  @Tag("long")
  void seed_repeatsItsSchedule() {
    for (int i = 0; i < 100; i++) {
      Plan plan = Plan.draw(Simulation.seed(SERIES, i));
      Trace one = new Trace();
      Trace other = new Trace();
      SimulationResult first = Simulation.play(plan, Misbehaviour.NONE, one);
      SimulationResult second = Simulation.play(plan, Misbehaviour.NONE, other);
      assertThat(first).isEqualTo(second);
      assertThat(one.lines()).isEqualTo(other.lines()).isNotEmpty();
      assertThat(Simulation.run(plan.seed())).isEqualTo(first);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1990, 7655})
  void soleVoter_servesAfterARestart_whenItsClockHasLeaptByMoreThanAWeek(long seed) {
    holds(seed);
    assertThat(Simulation.trace(seed)).anyMatch(line -> line.endsWith("a week ahead of its log"));
  }

  @Test
  void knownSeeds_pass() throws IOException {
    List<Long> seeds = knownSeeds();
    assertThat(seeds).isNotEmpty();
    for (long seed : seeds) {
      assertThat(Simulation.run(Plan.drawPlain(seed)).violation()).as("seed %d", seed).isNull();
      Plan found = withFirstMembers(Plan.drawPlain(seed)); // as it was when it was found
      assertThat(Simulation.play(found, Misbehaviour.NONE, null).violation()).isNull();
    }
  }

  private static Plan withFirstMembers(Plan plan) {
    List<Fault> others =
        plan.faults().stream().filter(fault -> fault.kind() != Fault.Kind.MEMBERS).toList();
    return plan.with(others, plan.operations());
  }

  /** The replica loses its state and is muted, so the leader goes by its earlier answers. */
  @Test
  void onlyVoter_needNotServe_ifItsLossWasNotReported() {
    holds(5650889118208440263L);
  }

  /** The only snapshot is damaged, and the replay of the log takes another at a lower index. */
  @Test
  void damagedSnapshot_displacesNoGoodOne_afterAStartThatFoundNone() {
    holds(-8922393712892716947L);
  }

  /** Of three new voters one is away, one has lost its state, and the third lags behind its log. */
  @Test
  void majority_needNotServe_ifOnlyAVoterThatLeavesHasTheState() {
    holds(3674714268940171584L);
  }

  /** A heartbeat of an old term wakes the followers alone, and they hold an election. */
  @Test
  void timeOfTheLog_isJudged_duringAnElection() {
    holds(882116480043130446L);
  }

  private static List<Long> knownSeeds() throws IOException {
    List<Long> seeds = new ArrayList<>();
    try (InputStream in =
            Objects.requireNonNull(
                SimulationTest.class.getResourceAsStream("/simulation/known-seeds.txt"));
        BufferedReader lines = new BufferedReader(new InputStreamReader(in, UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (!line.isBlank() && !line.startsWith("#")) {
          seeds.add(Long.parseLong(line.substring(0, line.indexOf(' '))));
        }
      }
    }
    return seeds;
  }
}

package org.raftactors.internal.core.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.planted.PlantedBug;
import org.raftactors.testkit.simulation.Simulation;
import org.raftactors.testkit.simulation.check.Violation;

/** Random schedules find the bugs in the handling of a journal with an unreadable end. */
@Tag("release")
@Tag("planted")
class PlantedDoubtBugsTest {

  /** The search goes on after a known seed, in case the simulator draws other schedules later. */
  private static final int FURTHER_SEEDS = 10_000;

  /** Returns the property that a seed violates. It is loaded together with the buggy core. */
  public static final class Verdict implements LongFunction<String> {
    @Override
    public String apply(long seed) {
      Violation violation = Simulation.run(seed).violation();
      return violation == null ? "" : violation.property().name();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "log-shown-only-by-candidates, 9814, LIVENESS",
    "restarted-leader-trusted, 636, LEADER_COMPLETENESS"
  })
  void plantedBug_isFoundBySchedulesAlone(String name, long knownSeed, String property)
      throws ReflectiveOperationException {
    PlantedBug bug =
        PlantedBug.in("unreadable-ends.txt").stream()
            .filter(each -> each.name().equals(name))
            .findFirst()
            .orElseThrow();
    LongFunction<?> buggy =
        (LongFunction<?>)
            BuggyCore.with(bug).loadClass(Verdict.class.getName()).getConstructor().newInstance();

    long seed = knownSeed;
    while (seed < knownSeed + FURTHER_SEEDS && buggy.apply(seed).equals("")) {
      seed++;
    }

    assertThat(buggy.apply(seed)).as("seed %d with the bug", seed).isEqualTo(property);
    assertThat(new Verdict().apply(seed)).as("seed %d without the bug", seed).isEmpty();
  }
}

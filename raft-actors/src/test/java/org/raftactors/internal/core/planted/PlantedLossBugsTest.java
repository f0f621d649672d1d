package org.raftactors.internal.core.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.planted.PlantedBug;
import org.raftactors.testkit.simulation.Simulation;
import org.raftactors.testkit.simulation.check.Violation;
import org.raftactors.testkit.simulation.plan.Plan;

/** Random schedules with lost disks find the bugs in the start of an empty replica. */
@Tag("release")
@Tag("planted")
class PlantedLossBugsTest {

  /** The search goes on after a known seed, in case the simulator draws other schedules later. */
  private static final int FURTHER_SEEDS = 5_000;

  /** Returns the property that a seed violates. It is loaded together with the buggy core. */
  public static final class Verdict implements LongFunction<String> {
    @Override
    public String apply(long seed) {
      Violation violation = Simulation.run(Plan.draw(seed).withLostDisks()).violation();
      return violation == null ? "" : violation.property().name();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "empty-journal-trusted, 5, LEADER_COMPLETENESS",
    "abstention-ends-with-its-term, 165, LEADER_COMPLETENESS",
    "known-term-continued, 1, ONE_VOTE_PER_TERM",
    "majority-founds, 5, LEADER_COMPLETENESS",
    "too-few-terms-skipped, 1, MANDATE_TO_CAMPAIGN",
    "question-after-the-answers, 1, TERMS_RESPECTED",
    "question-ends-the-following, 1, TERMS_RESPECTED"
  })
  void plantedBug_isFoundBySchedulesAlone(String name, long knownSeed, String property)
      throws ReflectiveOperationException {
    PlantedBug bug =
        PlantedBug.in("lost-disks.txt").stream()
            .filter(each -> each.name().equals(name))
            .findFirst()
            .orElseThrow();
    LongFunction<?> buggy =
        (LongFunction<?>)
            BuggyCore.with(bug).loadClass(Verdict.class.getName()).getConstructor().newInstance();

    long seed = knownSeed;
    while (seed < knownSeed + FURTHER_SEEDS && !buggy.apply(seed).equals(property)) {
      seed++;
    }

    assertThat(buggy.apply(seed)).as("seed %d with the bug", seed).isEqualTo(property);
    assertThat(new Verdict().apply(seed)).as("seed %d without the bug", seed).isEmpty();
  }
}

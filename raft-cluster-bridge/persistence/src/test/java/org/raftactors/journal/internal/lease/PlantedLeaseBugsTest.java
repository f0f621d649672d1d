package org.raftactors.journal.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.journal.testing.BuggyJournal;
import org.raftactors.planted.PlantedBug;

/** Leaves out each rule of the lease in the real source, and expects {@link LeaseRun} to fail. */
@Tag("release")
@Tag("planted")
class PlantedLeaseBugsTest {

  static List<PlantedBug> bugs() {
    return PlantedBug.in("leases.txt");
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bugs")
  void simulation_fails_withoutTheRule(PlantedBug bug) throws Exception {
    assertThat(
            BuggyJournal.with(bug)
                .firstFailureOf(LeaseRun.class, bug.seeds(0, 1000))
                .map(Throwable::toString))
        .as("what a judge finds without the rule '%s'", bug)
        .hasValueSatisfying(found -> assertThat(found).contains("AssertionError: " + bug.breaks()));
  }
}

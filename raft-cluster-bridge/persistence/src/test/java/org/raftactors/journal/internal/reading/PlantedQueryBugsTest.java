package org.raftactors.journal.internal.reading;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.journal.testing.BuggyJournal;
import org.raftactors.planted.PlantedBug;

/** Leaves out each rule of the queries in the real source, and expects {@link ModelRun} to fail. */
@Tag("release")
@Tag("planted")
class PlantedQueryBugsTest {

  static List<PlantedBug> bugs() {
    return PlantedBug.in("queries.txt");
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bugs")
  void model_fails_withoutTheRule(PlantedBug bug) throws Exception {
    assertThat(BuggyJournal.with(bug).firstFailureOf(ModelRun.class, bug.seeds(0, 1000)))
        .as("a judge finds that the rule '%s' is missing", bug.breaks())
        .containsInstanceOf(AssertionError.class);
  }
}

package org.raftactors.cluster.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.cluster.nodesim.planted.BlindSearch;
import org.raftactors.cluster.nodesim.planted.NodeBug;
import org.raftactors.planted.Patch;
import org.raftactors.planted.PlantedBug;
import org.slf4j.LoggerFactory;

/** Bugs in the state on disk, each of which the simulation of a {@code DiskMachine} must find. */
@Tag("release")
@Tag("planted")
class PlantedStateBugsTest {

  static List<PlantedBug> bugs() {
    return PlantedBug.in("state.txt");
  }

  /** Runs in the copy of the code that has a bug, and returns the stack trace of its failure. */
  public static final class QuietSearch implements Callable<String> {
    @Override
    public String call() {
      ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.OFF);
      Throwable failure = catchThrowable(new StateOnDiskTest.Search()::run);
      return failure == null ? "" : Throwables.getStackTrace(failure);
    }
  }

  /** Runs in the copy of the code that has the blindly planted bugs. */
  public static final class Blind implements Callable<List<String>> {
    @Override
    public List<String> call() throws IOException {
      ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.OFF);
      return new BlindSearch(StateOnDiskTest::failureOf).run();
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "planted.blind", matches = "true")
  void blindBugs_areFoundByConsecutiveSeeds() throws Exception {
    assertThat(NodeBug.patch().search(Blind.class))
        .as("the bugs that were not found")
        .isEqualTo(List.of());
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bugs")
  void plantedBug_isFound(PlantedBug bug) throws Exception {
    assertThat(Patch.of(bug).search(QuietSearch.class)).asString().containsPattern(bug.breaks());
  }
}

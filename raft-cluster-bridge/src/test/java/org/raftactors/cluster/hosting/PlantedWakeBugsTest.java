package org.raftactors.cluster.hosting;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.cluster.nodesim.planted.NodeBug;
import org.raftactors.cluster.nodesim.planted.Patch;

/** Bugs in the rules of waking that belong to the node, and the scenario that finds each. */
class PlantedWakeBugsTest {

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          stuck-part-wakes-nobody; !stuck.isEmpty(); false; stoppedLeader_wakesItsPartOfTheNumber
          full-disk-wakes-nobody; hadRoom && !hasRoom; false; shortageOfRoom_wakesAllOnce
          no-second-try; leader() == null && hasMajority(sleeper); leader() == null && false; \
          replicaWithoutLeader_triesAgain_ifItHearsAMajority
          """)
  void plantedBug_failsItsScenario(
      String name, String original, String replacement, String scenario, @TempDir Path directory)
      throws IOException, ReflectiveOperationException {
    var bug = new NodeBug.Edit("cluster/hosting/Sleepers.java", original, replacement);
    try (URLClassLoader buggy = new Patch(List.of(bug)).plant(directory)) {
      Class<?> scenarios = buggy.loadClass(SleepersTest.class.getName());
      Constructor<?> constructor = scenarios.getDeclaredConstructor();
      constructor.setAccessible(true);
      Object nodes = constructor.newInstance();
      Method play = scenarios.getDeclaredMethod(scenario);
      play.setAccessible(true);

      assertThatThrownBy(() -> play.invoke(nodes)).hasCauseInstanceOf(AssertionError.class);
    }
  }
}

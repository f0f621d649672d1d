package org.raftactors.cluster.internal.runtime.hosting;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.planted.BuggyCode;
import org.raftactors.planted.Patch;
import org.raftactors.planted.PlantedBug;

/** Bugs in the rules of waking that belong to the node, and the scenario that finds each. */
@Tag("release")
@Tag("planted")
class PlantedWakeBugsTest {

  static List<PlantedBug> bugs() {
    return PlantedBug.in("waking.txt");
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bugs")
  void plantedBug_failsItsScenario(PlantedBug bug)
      throws IOException, ReflectiveOperationException {
    try (BuggyCode buggy = Patch.of(bug).load(name -> true)) {
      Class<?> scenarios = buggy.loadClass(SleepersTest.class.getName());
      Constructor<?> constructor = scenarios.getDeclaredConstructor();
      constructor.setAccessible(true);
      Object nodes = constructor.newInstance();
      Method play = scenarios.getDeclaredMethod(bug.breaks());
      play.setAccessible(true);

      assertThatThrownBy(() -> play.invoke(nodes)).hasCauseInstanceOf(AssertionError.class);
    }
  }
}

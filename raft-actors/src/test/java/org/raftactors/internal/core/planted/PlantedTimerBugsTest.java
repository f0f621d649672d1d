package org.raftactors.internal.core.planted;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Method;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.planted.BuggyCode;
import org.raftactors.planted.Patch;
import org.raftactors.planted.PlantedBug;
import org.raftactors.testkit.QuietLogs;

/** A timer wakes its partition by a rule of the shell, which the simulation of actors guards. */
@ExtendWith(QuietLogs.class)
@Tag("release")
@Tag("planted")
class PlantedTimerBugsTest {

  static List<PlantedBug> bugs() {
    return PlantedBug.in("timers.txt");
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bugs")
  void plantedBug_isFoundByTheSimulation(PlantedBug bug) throws ReflectiveOperationException {
    BuggyCode buggy = Patch.of(bug).load(name -> name.startsWith("org.raftactors."));
    Method run =
        buggy
            .loadClass("org.raftactors.testkit.FeaturesInSimulationsTest")
            .getDeclaredMethod("runTimersInSleep");
    run.setAccessible(true);

    assertThatThrownBy(() -> buggy.asContext(() -> run.invoke(null)))
        .cause()
        .hasMessageContaining("the clients do not finish");
  }
}

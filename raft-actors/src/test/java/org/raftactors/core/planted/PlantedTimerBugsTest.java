package org.raftactors.core.planted;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Method;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.raftactors.testkit.QuietLogs;

/** A timer wakes its partition by a rule of the shell, which the simulation of actors guards. */
@ExtendWith(QuietLogs.class)
class PlantedTimerBugsTest {

  private static final PlantedBug BUG =
      new PlantedBug(
          "due-timer-wakes-nobody",
          "a timer fires in a partition that has fallen asleep",
          List.of(
              new PlantedBug.Edit(
                  "../actor/TimerFiring.java",
                  "nextDueMillis == NEVER ||",
                  "nextDueMillis == NEVER || core.asleep() != null ||")));

  @Test
  void plantedBug_isFoundByTheSimulation() throws ReflectiveOperationException {
    ClassLoader buggy = BuggyCore.with(BUG, List.of("org.raftactors."));
    Method run =
        buggy
            .loadClass("org.raftactors.testkit.FeaturesInSimulationsTest")
            .getDeclaredMethod("runTimersInSleep");
    run.setAccessible(true);

    Thread thread = Thread.currentThread();
    ClassLoader own = thread.getContextClassLoader();
    thread.setContextClassLoader(buggy); // Pekko loads the serializers by it
    try {
      assertThatThrownBy(() -> run.invoke(null))
          .cause()
          .hasMessageContaining("the clients do not finish");
    } finally {
      thread.setContextClassLoader(own);
    }
  }
}

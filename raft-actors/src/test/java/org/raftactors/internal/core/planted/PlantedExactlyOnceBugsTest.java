package org.raftactors.internal.core.planted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.internal.core.once.simulation.ExactlyOnceSimulation;
import org.raftactors.planted.PlantedBug;

/**
 * The random schedules of the exactly-once table find every planted bug. One for each of sessions,
 * ids, tickets, timers and splits is planted before a release; {@code -Pplanted-bugs} plants all.
 */
@Tag("release")
@Tag("planted")
class PlantedExactlyOnceBugsTest {
  private static final int SEEDS = 2_000;
  private static final List<String> IN_EACH_BUILD =
      List.of(
          "no-after",
          "records-not-moved",
          "id-without-its-position",
          "rollback-leaves-the-ticket-open",
          "late-copy-sets-the-timer-again");

  static Stream<PlantedBug> bugs() {
    boolean all = Boolean.getBoolean("planted.all");
    List<PlantedBug> bugs = PlantedBug.in("exactly-once.txt");
    assertThat(bugs).map(PlantedBug::name).containsAll(IN_EACH_BUILD);
    return bugs.stream().filter(bug -> all || IN_EACH_BUILD.contains(bug.name()));
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void plantedBug_isFound(PlantedBug bug) throws ReflectiveOperationException {
    Method run =
        BuggyCore.with(bug)
            .loadClass(ExactlyOnceSimulation.class.getName())
            .getMethod("run", int.class);
    assertThatThrownBy(() -> run.invoke(null, SEEDS), "%s", bug)
        .cause()
        .hasMessageFindingMatch("^seed \\d+: (" + bug.breaks() + ")");
  }
}

package org.raftactors.internal.core.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.internal.core.script.SafetyNet;
import org.raftactors.planted.PlantedBug;

/**
 * Every planted bug is found by the scripts, the rule tests or the random schedules. A few are
 * planted before a release; {@code -Pplanted-bugs} plants all, tries every net on each of them, and
 * writes a table to {@code target/planted-bugs.md}.
 *
 * <p>Each seed is played twice: as a plain schedule, and with leases and tokens. Where a rule
 * matters only if several things go wrong in one order, a fault such as {@code DEPOSE} or {@code
 * BROKEN_TRANSFER} brings them in that order. The simulator leaves these bugs to the scripts and
 * rule tests:
 *
 * <ul>
 *   <li>Fifteen bugs break no promise that it checks, mostly because they only cost time or remove
 *       a second defence. A comment at each of them gives the reason.
 *   <li>The bugs of {@code 9-splits-and-merges.txt} need a range that changes.
 *   <li>Some bugs of leases and tokens need different releases, election timeouts or histories, or
 *       a monotonic clock that stands still.
 *   <li>The other bugs that {@code must-find.txt} lacks need luck or more schedules. They concern
 *       rounds of an earlier leadership, evicted entries, installed snapshots, changes of several
 *       voters at once, overtaken hand-overs, and two leaders of one term.
 * </ul>
 */
@Tag("release")
@Tag("planted")
class PlantedBugsTest {

  private static final boolean ALL = Boolean.getBoolean("planted.all");
  private static final int SCHEDULES = Integer.getInteger("planted.schedules", ALL ? 400 : 200);

  private static final List<String> IN_EACH_BUILD =
      List.of(
          "append-acknowledged-before-durable",
          "vote-counted-twice",
          "old-entry-committed-by-counting",
          "read-index-without-round-identity",
          "vote-forgotten-at-restart");

  private static final List<String> FOR_THE_SIMULATOR =
      List.of(
          "vote-sent-before-durable",
          "two-votes-in-a-term",
          "blind-truncation-by-a-short-append",
          "conflicting-tail-kept",
          "learners-count-in-quorums",
          "old-entry-committed-by-counting",
          "read-without-any-round",
          "vote-without-up-to-date-check",
          "dead-leader-wakes-nobody",
          "waiters-in-reverse");

  /** Bugs that the simulator found by itself once, and must find with {@code -Pplanted-bugs}. */
  private static final Path FOR_THE_SIMULATOR_OF_THE_PROFILE =
      Path.of("src", "test", "resources", "simulation", "must-find.txt");

  private static List<String> forTheSimulatorOfTheProfile() throws IOException {
    return Files.readAllLines(FOR_THE_SIMULATOR_OF_THE_PROFILE).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .toList();
  }

  static Stream<PlantedBug> bugsOfEachBuild() {
    return PlantedBug.in("core").stream().filter(bug -> IN_EACH_BUILD.contains(bug.name()));
  }

  @Test
  void soundCore_passes() {
    Found found = Found.in(BuggyCore.with(), 5);
    assertThat(found.isNothing()).as("%s", found).isTrue();
  }

  @ParameterizedTest
  @MethodSource("bugsOfEachBuild")
  void plantedBug_isFound(PlantedBug bug) {
    assertThat(Found.firstIn(BuggyCore.with(bug), SCHEDULES).isNothing()).isFalse();
  }

  static Stream<PlantedBug> bugsForTheSimulator() {
    return PlantedBug.in("core").stream().filter(bug -> FOR_THE_SIMULATOR.contains(bug.name()));
  }

  @ParameterizedTest
  @MethodSource("bugsForTheSimulator")
  void plantedBug_isFoundBySchedulesAlone(PlantedBug bug) {
    assertThat(Found.bySchedules(BuggyCore.with(bug), SCHEDULES)).isNotEmpty();
  }

  static Stream<PlantedBug> bugsOfSingleServerChanges() {
    return PlantedBug.in("core").stream().filter(bug -> bug.name().endsWith("-by-two-leaders"));
  }

  @ParameterizedTest
  @MethodSource("bugsOfSingleServerChanges")
  void singleServerChange_losesACommittedEntry(PlantedBug bug) throws ReflectiveOperationException {
    Object violation =
        BuggyCore.with(bug)
            .loadClass(SafetyNet.class.getName())
            .getMethod("violationIn", String.class)
            .invoke(null, "membership/67-" + bug.name() + ".txt");

    assertThat(violation)
        .asString()
        .containsPattern("leads term \\d+ without .*, which is committed");
  }

  @Test
  void selections_nameExistingBugs() throws IOException {
    List<String> names = PlantedBug.in("core").stream().map(PlantedBug::name).toList();
    assertThat(names).containsAll(IN_EACH_BUILD).containsAll(forTheSimulatorOfTheProfile());
    assertThat(forTheSimulatorOfTheProfile()).containsAll(FOR_THE_SIMULATOR);
  }

  @Test
  @EnabledIfSystemProperty(named = "planted.all", matches = "true")
  void everyPlantedBug_isFound() throws IOException {
    Set<String> bySimulator = Set.copyOf(forTheSimulatorOfTheProfile());
    Map<PlantedBug, Found> found = new LinkedHashMap<>();
    for (PlantedBug bug : PlantedBug.in("core")) {
      found.put(bug, Found.in(BuggyCore.with(bug), SCHEDULES));
    }
    SafetyNetPage.write(found, SCHEDULES);
    assertThat(found)
        .allSatisfy(
            (bug, by) -> {
              assertThat(by.isNothing()).as("%s", bug).isFalse();
              assertThat(by.schedule().isEmpty() && bySimulator.contains(bug.name()))
                  .as("%s is not found by the simulator alone any more", bug)
                  .isFalse();
            });
  }
}

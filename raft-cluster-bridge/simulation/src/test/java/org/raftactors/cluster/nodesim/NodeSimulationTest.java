package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.raftactors.cluster.nodesim.archive.WithArchive;
import org.raftactors.cluster.nodesim.calls.WithCalls;
import org.raftactors.cluster.nodesim.clients.Waits;
import org.raftactors.cluster.nodesim.faults.ClockLeap;
import org.raftactors.cluster.nodesim.faults.FalseAlarm;
import org.raftactors.cluster.nodesim.faults.Outage;
import org.raftactors.cluster.nodesim.faults.Peak;
import org.raftactors.cluster.nodesim.levels.LowLevel;
import org.raftactors.cluster.nodesim.money.CallHistory;
import org.raftactors.cluster.nodesim.network.SimulatedLinks;
import org.raftactors.cluster.nodesim.resources.Scarcity;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.state.OnDisk;
import org.raftactors.cluster.nodesim.state.Recording;

/**
 * Runs real nodes through random schedules. TESTING.md describes the simulation and the system
 * properties that choose its seeds.
 *
 * <p>The build's JVM options suit short tests. For a long search, use {@code .ci/release search},
 * which runs two JVMs with options for that purpose.
 */
class NodeSimulationTest {

  private static final long FIRST_SEED = Long.getLong("nodes.seed", 1);
  private static final int SCHEDULES = Integer.getInteger("nodes.schedules", 1);
  private static final String STEPS = System.getProperty("nodes.steps");
  private static final String WITH = System.getProperty("nodes.with", ".*");
  private static final boolean SHRINKS =
      Boolean.parseBoolean(System.getProperty("nodes.shrink", String.valueOf(STEPS == null)));

  @Test
  @DisplayName("113: ranges tile the key space, and all other promises hold")
  void randomSchedules_breakNoPromise() throws IOException {
    run(FIRST_SEED, SCHEDULES);
  }

  @Test
  @Tag("long")
  @DisabledIfSystemProperty(named = "nodes.seed", matches = ".*")
  void furtherSchedules_breakNoPromise() throws IOException {
    assertThat(run(FIRST_SEED + SCHEDULES, 5, NodeSimulationTest::withDrawnFeatures).keySet())
        .contains(CallHistory.ANSWERED, CallHistory.EXPIRED, Waits.ANSWERED)
        .containsAll(
            Stream.of("write", "exactly-once write", "read", "answer", "closed")
                .map(SimulatedLinks.CLIENT_FRAMES::concat)
                .toList());
  }

  @Test
  @Tag("long")
  @DisabledIfSystemProperty(named = "nodes.seed", matches = ".*")
  void schedulesWithAnArchive_breakNoPromise() throws IOException {
    assertThat(run(106, 3, WithArchive::of))
        .containsKeys("archive: point restored", "archive: segment deleted");
  }

  @Test
  @DisabledIfSystemProperty(named = "nodes.state", matches = ".*")
  void mostSchedules_recordAndSomeBeginBelowTheBaseLevel() {
    var settings =
        LongStream.range(0, 1_000)
            .mapToObj(seed -> draw(seed, NodeSimulationTest::withDrawnFeatures))
            .map(schedule -> schedule.shape().settings())
            .toList();

    assertThat(settings.stream().filter(Recording::isIn).count()).isGreaterThan(500);
    assertThat(settings).filteredOn(WithCalls::isIn).hasSizeGreaterThan(250);
    assertThat(settings).filteredOn(LowLevel::isIn).hasSizeGreaterThan(150);
  }

  /** Plays consecutive seeds. Each failure names the command that repeats it. */
  static void run(long firstSeed, int schedules) throws IOException {
    var unused = run(firstSeed, schedules, NodeSimulationTest::withDrawnFeatures);
  }

  private static Schedule withDrawnFeatures(Schedule schedule) {
    return WithCalls.addTo(WithArchive.addTo(schedule));
  }

  private static Map<String, Long> run(
      long firstSeed, int schedules, UnaryOperator<Schedule> features) throws IOException {
    Map<String, Long> reached = new TreeMap<>();
    List<String> failures = new ArrayList<>();
    Path journal = Files.writeString(output("schedules-from-" + firstSeed + ".txt"), "");
    for (long seed = firstSeed; seed < firstSeed + schedules; seed++) {
      Schedule schedule = chosenSteps(draw(seed, features));
      if (schedule.steps().stream().noneMatch(step -> step.action().name().matches(WITH))
          && STEPS == null) {
        continue;
      }
      Run.Outcome outcome = Run.withWholeApi(schedule);
      outcome.counters().forEach((event, count) -> reached.merge(event, count, Long::sum));
      String verdict = "nothing found";
      if (outcome.violation() != null) {
        verdict = report(schedule, outcome);
        failures.add(verdict);
      } else if (schedules == 1) {
        writeTrace(schedule, outcome);
      }
      // A long run can be watched in these files, and stopped at any time.
      String line = "seed %d, %d tasks: %s%n";
      Files.writeString(
          journal,
          line.formatted(seed, outcome.counters().get("tasks"), verdict),
          StandardOpenOption.APPEND);
      Files.write(
          output("counters.txt"), reached.entrySet().stream().map(Object::toString).toList());
    }
    assertThat(failures).isEmpty();
    assertThat(reached).containsKey("request Committed");
    return reached;
  }

  private static Schedule draw(long seed, UnaryOperator<Schedule> features) {
    Schedule drawn = features.apply(Recording.addTo(Run.draw(seed)));
    Schedule limited = LowLevel.addTo(Scarcity.addTo(FalseAlarm.addTo(drawn)));
    return Peak.addTo(ClockLeap.addTo(Outage.addTo(limited)));
  }

  private static Schedule chosenSteps(Schedule schedule) {
    return STEPS == null
        ? schedule
        : schedule.keeping(
            Stream.of(STEPS.split(","))
                .filter(step -> !step.equals("none"))
                .map(Integer::valueOf)
                .collect(Collectors.toSet()));
  }

  private static String report(Schedule schedule, Run.Outcome outcome) throws IOException {
    Schedule shortest =
        SHRINKS ? Shrinker.shrink(schedule, shorter -> failsAlike(shorter, outcome)) : schedule;
    Run.Outcome last = SHRINKS ? Run.withWholeApi(shortest) : outcome;
    String steps =
        Shrinker.numbers(shortest).stream().map(String::valueOf).collect(Collectors.joining(","));
    return "%n%s%n  trace: %s%n  replay: mvn test -pl raft-cluster-bridge/simulation -am %s -Dnodes.seed=%d -Dnodes.steps=%s"
        .formatted(
            (last.violation() == null ? outcome : last).violation().getMessage(),
            writeTrace(shortest, last),
            "-Dtest=NodeSimulationTest -Dsurefire.failIfNoSpecifiedTests=false"
                + OnDisk.option(schedule)
                + WithArchive.option(schedule)
                + WithCalls.option(schedule),
            schedule.seed(),
            steps.isEmpty() ? "none" : steps);
  }

  private static boolean failsAlike(Schedule schedule, Run.Outcome original) {
    var violation = Run.withWholeApi(schedule).violation();
    return violation != null && violation.judge().equals(original.violation().judge());
  }

  private static Path writeTrace(Schedule schedule, Run.Outcome outcome) throws IOException {
    return Files.write(output("seed-" + schedule.seed() + ".txt"), outcome.trace().lines());
  }

  static Path output(String name) throws IOException {
    return Files.createDirectories(Path.of("target", "node-simulation"))
        .resolve(name)
        .toAbsolutePath();
  }
}

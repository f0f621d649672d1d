package org.raftactors.journal.nodesim;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.raftactors.cluster.nodesim.Shrinker;
import org.raftactors.cluster.nodesim.resources.HeavySchedules;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Storm;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.journal.nodesim.JournalRun.Outcome;

/**
 * Runs the journal on real nodes through random schedules. {@code TESTING.md} describes the system
 * properties that choose the seeds.
 */
@Tag("long")
class JournalSimulationTest {

  private static final boolean HAS_SEED = System.getProperty("nodes.seed") != null;
  private static final long FIRST_SEED = Long.getLong("nodes.seed", 1);
  private static final int SCHEDULES = Integer.getInteger("nodes.schedules", HAS_SEED ? 1 : 4);
  private static final String STEPS = System.getProperty("nodes.steps");
  private static final String FORCED = System.getProperty("journal.with");
  private static final boolean SHRINKS =
      Boolean.parseBoolean(System.getProperty("nodes.shrink", String.valueOf(STEPS == null)));

  @Test
  void randomSchedules_breakNoPromise() throws IOException {
    Map<String, Long> reached = new TreeMap<>();
    List<String> failures = new ArrayList<>();
    Path verdicts = Files.writeString(output("schedules-from-" + FIRST_SEED + ".txt"), "");
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SCHEDULES; seed++) {
      Schedule schedule = chosenSteps(JournalSchedules.draw(seed));
      Outcome outcome = JournalRun.withWholeApi(schedule);
      outcome.counters().forEach((event, count) -> reached.merge(event, count, Long::sum));
      String verdict = "nothing found";
      if (outcome.violation() != null) {
        verdict = report(schedule, outcome);
        failures.add(verdict);
      } else if (SCHEDULES == 1) {
        writeTrace(seed, outcome);
      }
      // A long run can be watched in these files, and stopped at any time.
      String line =
          "seed %d, %d tasks: %s%n".formatted(seed, outcome.counters().get("tasks"), verdict);
      Files.writeString(verdicts, line, StandardOpenOption.APPEND);
      Files.write(
          output("counters-from-" + FIRST_SEED + ".txt"),
          reached.entrySet().stream().map(Object::toString).toList());
    }
    assertThat(failures).isEmpty();
    if (!HAS_SEED) {
      assertThat(reached)
          .containsKeys(
              "write of events failed with StaleWriterException",
              "recovery from a snapshot",
              "deletion",
              "lease refused",
              "tour: hand-over of a lease",
              "write during a request of a live query",
              "lost node replaced",
              "deletion of a state",
              "query from a stored offset",
              "query demanded to catch up",
              "storm with a split or merged journal");
    }
  }

  @Test
  @DisabledIfSystemProperty(named = "nodes.seed", matches = ".*")
  void forcedFeatures_areReachedAndBreakNoPromise() {
    reach(
        "archive,erasure,import",
        "cluster from a point",
        "point with a later write",
        "point demanded",
        "projection set back to an earlier offset",
        "write of an erased instance",
        "import");
    reach("backup", "cluster from a backup", "history that has lost its end");
    reach("recovery", "recovery that may lose writes");
  }

  @Test
  @DisabledIfSystemProperty(named = "nodes.seed", matches = ".*")
  void heavySchedules_keepTheBoundsOfTheHeap() {
    List<String> open = new ArrayList<>(List.of("large deletion"));
    Stream.of(Crowd.Load.values()).forEach(load -> open.add(Storm.counterOf(load, Trigger.NONE)));
    var seeds = LongStream.range(1, 200).filter(HeavySchedules::isDue).iterator();
    while (seeds.hasNext() && !open.isEmpty()) {
      long seed = seeds.nextLong();
      Outcome outcome = JournalRun.of(JournalSchedules.draw(seed));
      assertThat(outcome.violation()).as("seed %d", seed).isNull();
      open.removeAll(outcome.counters().keySet());
    }
    assertThat(open).as("the loads that no heavy run has reached").isEmpty();
  }

  /** Plays single storms without other faults, until they have reached all situations. */
  private static void reach(String features, String... situations) {
    List<String> open = new ArrayList<>(List.of(situations));
    for (long seed = 1; seed <= 10 && !open.isEmpty(); seed++) {
      var oneStorm = new Schedule(seed, JournalSchedules.drawPlain(seed).shape(), 1, List.of());
      Outcome outcome = JournalRun.of(Feature.addTo(oneStorm, Feature.parse(features)));
      assertThat(outcome.violation()).as("seed %d with %s", seed, features).isNull();
      open.removeAll(outcome.counters().keySet());
    }
    assertThat(open).as("the situations that no run with %s has reached", features).isEmpty();
  }

  /** Pekko gives each persistent actor a random id, so the bytes and the digests differ. */
  @Test
  @DisabledIfSystemProperty(named = "nodes.seed", matches = ".*")
  void seed_repeatsItsCourse() {
    Schedule whole = JournalSchedules.draw(FIRST_SEED);
    Schedule oneStorm = new Schedule(whole.seed(), whole.shape(), 1, whole.steps());

    assertThat(JournalRun.of(oneStorm).counters()).isEqualTo(JournalRun.of(oneStorm).counters());
  }

  private static Schedule chosenSteps(Schedule schedule) {
    return STEPS == null
        ? schedule
        : schedule.keeping(
            Stream.of(STEPS.split(","))
                .filter(step -> !step.equals("none"))
                .map(Integer::valueOf)
                .collect(toSet()));
  }

  private static String report(Schedule schedule, Outcome outcome) throws IOException {
    Schedule shortest =
        SHRINKS ? Shrinker.shrink(schedule, shorter -> failsAlike(shorter, outcome)) : schedule;
    Outcome last = SHRINKS ? JournalRun.withWholeApi(shortest) : outcome;
    String steps = Shrinker.numbers(shortest).stream().map(String::valueOf).collect(joining(","));
    return "%n%s%n  trace: %s%n  replay: mvn test -pl raft-cluster-bridge/persistence -am %s -Dnodes.seed=%d -Dnodes.steps=%s%s"
        .formatted(
            (last.violation() == null ? outcome : last).violation().getMessage(),
            writeTrace(schedule.seed(), last),
            "-Dtest=JournalSimulationTest -Dsurefire.failIfNoSpecifiedTests=false",
            schedule.seed(),
            steps.isEmpty() ? "none" : steps,
            FORCED == null ? "" : " -Djournal.with=" + FORCED);
  }

  private static boolean failsAlike(Schedule schedule, Outcome original) {
    var violation = JournalRun.withWholeApi(schedule).violation();
    return violation != null && violation.judge().equals(original.violation().judge());
  }

  private static Path writeTrace(long seed, Outcome outcome) throws IOException {
    return Files.write(output("seed-" + seed + ".txt"), outcome.trace().lines());
  }

  static Path output(String name) throws IOException {
    return Files.createDirectories(Path.of("target", "node-simulation"))
        .resolve(name)
        .toAbsolutePath();
  }
}

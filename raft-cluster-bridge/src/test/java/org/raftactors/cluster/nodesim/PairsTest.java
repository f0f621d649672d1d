package org.raftactors.cluster.nodesim;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.nodesim.faults.DataLoss;
import org.raftactors.cluster.nodesim.faults.SnapshotFault;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Storm;
import org.raftactors.cluster.nodesim.schedule.Trigger;

/**
 * Shows that random schedules reach each possible pair of a fault and a trigger. Drawing a schedule
 * costs almost nothing, so the test runs only seeds that contain a missing pair, and only until
 * that pair is counted. A build reaches each trigger once. With {@code -Dnodes.pairs=.*}, or
 * another pattern for the names of the counters, the test demands each matching pair.
 */
@Tag("long")
class PairsTest {

  private static final String PATTERN = System.getProperty("nodes.pairs");
  private static final int MOST_SEEDS = 500_000;
  private static final int SEEDS = PATTERN == null ? 50_000 : MOST_SEEDS;
  private static final int ATTEMPTS = 40;
  private static final int PLACES_PER_PAIR = 10 * ATTEMPTS;

  private record Pair(Action action, Trigger trigger) {
    @Override
    public String toString() {
      return Storm.counterOf(action, trigger);
    }
  }

  /**
   * A seed whose schedule has a pair in a round. Early rounds of small clusters are cheap, and each
   * earlier step can keep the trigger from coming.
   */
  private record Place(long seed, int round, int nodes, long earlierSteps, boolean unlikely) {
    long cost() {
      return round + nodes / 6 + earlierSteps / 2 + (unlikely ? 10 : 0);
    }
  }

  private static final List<Pair> POSSIBLE =
      Run.ACTIONS.stream()
          .flatMap(action -> Stream.of(Trigger.values()).map(trigger -> new Pair(action, trigger)))
          .filter(pair -> pair.action.isPossibleAt(pair.trigger))
          .toList();

  private static final Map<Pair, List<Place>> PLACES = draw();

  private final Set<String> reached = new HashSet<>();
  private final List<String> violations = new ArrayList<>();

  private static Map<Pair, List<Place>> draw() {
    Map<Pair, List<Place>> places = new HashMap<>();
    // The rarest pairs come only a few times in these seeds, so one of them may need further seeds.
    for (long seed = 1;
        seed <= SEEDS || (seed <= MOST_SEEDS && !places.keySet().containsAll(POSSIBLE));
        seed++) {
      Schedule schedule = Run.draw(seed);
      for (Step step : schedule.steps()) {
        List<Place> known =
            places.computeIfAbsent(
                new Pair(step.action(), step.trigger()), any -> new ArrayList<>());
        if (known.size() < PLACES_PER_PAIR && schedule.shape().nodes() >= 3) {
          known.add(placeOf(step, schedule));
        }
      }
    }
    return places;
  }

  private static Place placeOf(Step step, Schedule schedule) {
    long earlierSteps =
        schedule.steps().stream()
            .filter(other -> other.round() == step.round() && other.at().compareTo(step.at()) < 0)
            .count();
    return new Place(
        schedule.seed(),
        step.round(),
        schedule.shape().nodes(),
        earlierSteps,
        isUnlikely(step, schedule) || isTooEarly(step));
  }

  /** Only a cluster that has run for some seconds has snapshots and outdated copies of disks. */
  private static boolean isTooEarly(Step step) {
    return step.action() instanceof DataLoss && step.round() == 0 && step.at().toSeconds() < 8;
  }

  /** A node lacks the log of a child for only a moment, unless it cannot write the snapshot. */
  private static boolean isUnlikely(Step step, Schedule schedule) {
    return step.trigger() == Trigger.LACKS_A_LOG
        && schedule.steps().stream()
            .noneMatch(
                other ->
                    other.round() == step.round()
                        && other.action() == SnapshotFault.FAILING_SNAPSHOTS);
  }

  @Test
  void eachPossiblePair_isDrawn() {
    assertThat(POSSIBLE).filteredOn(pair -> !PLACES.containsKey(pair)).isEmpty();
  }

  @Test
  void drawnPairs_areReached() throws IOException {
    Files.deleteIfExists(NodeSimulationTest.output("pairs.txt"));
    List<List<Pair>> goals = new ArrayList<>();
    if (PATTERN == null) {
      Stream.of(Trigger.values()).forEach(each -> goals.add(pairs(pair -> pair.trigger == each)));
    } else {
      pairs(pair -> pair.toString().matches(PATTERN)).forEach(each -> goals.add(List.of(each)));
    }

    assertThat(goals)
        .as(() -> "unreached pairs, after runs with the violations " + violations)
        .isNotEmpty()
        .filteredOn(goal -> !reachOneOf(goal))
        .isEmpty();
    assertThat(violations).isEmpty();
  }

  private static List<Pair> pairs(Predicate<Pair> which) {
    return POSSIBLE.stream().filter(which).toList();
  }

  private boolean reachOneOf(List<Pair> goal) {
    List<String> counters = goal.stream().map(Pair::toString).toList();
    List<Place> places =
        goal.stream()
            .flatMap(pair -> PLACES.getOrDefault(pair, List.of()).stream())
            .distinct()
            .sorted(Comparator.comparingLong(Place::cost))
            .limit(ATTEMPTS)
            .toList();
    int runs = 0;
    for (Place place : places) {
      if (Collections.disjoint(reached, counters)) {
        runs++;
        Run.Outcome outcome =
            Run.until(
                Run.draw(place.seed),
                counted ->
                    !Collections.disjoint(counted.keySet(), counters)
                        || counted.getOrDefault(Storm.ENDED, 0L) > place.round);
        reached.addAll(outcome.counters().keySet());
        if (outcome.violation() != null && !outcome.violation().judge().equals(Run.STOPPED)) {
          violations.add("seed " + place.seed + ": " + outcome.violation().getMessage());
          note(violations.get(violations.size() - 1));
        }
      }
    }
    boolean isReached = !Collections.disjoint(reached, counters);
    note((isReached ? "reached" : "missed") + " after " + runs + " runs: " + counters);
    return isReached;
  }

  /** A long search can be watched in this file. */
  private static void note(String line) {
    try {
      Files.writeString(NodeSimulationTest.output("pairs.txt"), line + "\n", CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

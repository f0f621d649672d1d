package org.raftactors.cluster.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.raftactors.testkit.Fault.CRASHES;
import static org.raftactors.testkit.Fault.FAILING_DISKS;
import static org.raftactors.testkit.Fault.STOPS;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.raftactors.StateMachine;
import org.raftactors.cluster.nodesim.resources.SmallSteps;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.state.internal.simulation.Inspected;
import org.raftactors.state.internal.simulation.SimulatedStore;
import org.raftactors.state.internal.storage.Fault;
import org.raftactors.state.internal.storage.MemoryDisk;
import org.raftactors.testkit.Feature;
import org.raftactors.testkit.LoadGenerator;
import org.raftactors.testkit.SimulationFailure;
import org.raftactors.testkit.SimulationReport;
import org.raftactors.testkit.StateMachineSimulation;
import org.raftactors.testkit.internal.actors.Randoms;

/**
 * Runs real replicas with the adapter of a {@code DiskMachine}, and compares them with a model.
 *
 * <p>Each seed of the search also drives a single replica directly ({@code DrivenRun}), which adds
 * atomic batches, messages and the guards of the API. The properties {@code state.seed} and {@code
 * state.seeds} choose its first seed and the number of seeds. The wide load also checks ranges,
 * names as texts and read-only queries without the model, mostly with low {@code StepBound}s.
 *
 * <p>{@code PlantedStateBugsTest} shows that this test finds the bugs in the adapter and the store.
 */
@Tag("long")
@ExtendWith(WithoutLog.class)
class StateOnDiskTest {

  private static final long FIRST_SEED = Long.getLong("state.seed", 1);
  private static final int SEEDS = Integer.getInteger("state.seeds", 10);

  /** Short runs in which the storage often fails. Each planted bug loads this class anew. */
  public static final class Search implements Runnable {
    @Override
    public void run() {
      playShortRuns(1, 60);
      checked(unrecorded(Shelves.carelessLoad())).faults(FAILING_DISKS).seeds(1, 20).run();
    }
  }

  /** Every replica runs each command, as in the journal and in a replay of bare commands. */
  private static StateMachineSimulation<
          String, String, String, StateMachine<String, String, String>>
      unrecorded(LoadGenerator<String, String> load) {
    var inspected = new Inspected<>(new Shelves());
    return StateMachineSimulation.withNodeStorage(
            Shelves.CODECS, seed -> new SimulatedStore<>(inspected, seed), load)
        .replicasAgree(inspected::rowsOf);
  }

  private static void playShortRuns(long firstSeed, int seeds) {
    checked(unrecorded(Shelves.load(true)))
        .faults(CRASHES, FAILING_DISKS)
        .operations(40)
        .splitsAndMerges()
        .seeds(firstSeed, seeds)
        .run();
  }

  /**
   * Plays one seed for the search for blindly planted bugs. The seed has a run of each kind, so
   * that a single search finds all kinds of bugs.
   */
  static Optional<Throwable> failureOf(long seed) {
    try {
      playWithSmallSteps(seed);
      playShortRuns(seed, 1);
      return Optional.empty();
    } catch (SimulationFailure | DrivenRun.Failure failure) {
      return Optional.of(failure);
    }
  }

  /**
   * Only commands that touch a single key allow splits and merges, so the seeds take turns. Three
   * of four seeds lower the bounds of long work, since the few rows of a run would not reach them.
   */
  private static void playWithSmallSteps(long seed) {
    boolean hasSingleKeys = seed % 2 == 0;
    var plain = checked(unrecorded(Shelves.wideLoad(hasSingleKeys))).seeds(seed, 1);
    if (seed % 8 > 1) {
      Randoms randoms = new Randoms(seed);
      Map<String, Integer> values = new ConcurrentHashMap<>();
      Thread owner = Thread.currentThread();
      StepBound.lowerAll(
          bound ->
              SmallSteps.isOutsideTheRun(owner)
                  ? bound.usual()
                  : values.computeIfAbsent(
                      bound.name(),
                      name ->
                          SmallSteps.small(
                              randoms.of(name),
                              bound.least(),
                              Math.min(bound.usual(), 8 * bound.least()))));
    }
    try {
      DrivenRun.play(seed);
      (hasSingleKeys ? plain.using(Feature.values()).splitsAndMerges() : plain).run();
    } finally {
      StepBound.lowerAll(null);
    }
  }

  @Test
  void searchForPlantedBugs_findsNothingInTheSoundCode() {
    assertThatCode(new Search()::run).doesNotThrowAnyException();
  }

  @Test
  void wideLoadAndSmallSteps_findNothingInTheSoundCode() {
    for (long seed = FIRST_SEED; seed < FIRST_SEED + Integer.getInteger("state.seeds", 4); seed++) {
      assertThat(failureOf(seed)).isEmpty();
    }
  }

  @Test
  void rowsOfSingleKeys_surviveFaultsSplitsAndMerges() {
    SimulationReport report =
        checked(unrecorded(Shelves.load(true))).using(Feature.values()).splitsAndMerges().run();

    assertThat(report.committed()).isPositive();
    assertThat(report.restored()).isPositive();
  }

  @Test
  void keysAndClock_surviveEachKindOfFault() {
    Inspected<String, String, String> shelves = new Inspected<>(new Shelves());
    List<MemoryDisk> disks = new ArrayList<>();

    checked(
            StateMachineSimulation.withNodeStorage(
                Shelves.CODECS,
                seed -> {
                  var store = new SimulatedStore<>(shelves, seed);
                  if (seed != 0) { // The others serve the fresh instances of the checks.
                    disks.add(store.disk());
                  }
                  return store;
                },
                Shelves.load(false)))
        .faults(CRASHES, STOPS, FAILING_DISKS)
        .replicasAgree(shelves::rowsOf)
        .run();

    assertThat(disks).anyMatch(disk -> disk.forgottenBatches() > 0);
    assertThat(Fault.values())
        .allMatch(fault -> disks.stream().anyMatch(disk -> disk.failures(fault) > 0));
  }

  @Test
  void seed_repeatsItsRun() {
    var simulation = unrecorded(Shelves.load(false)).seed(3);

    assertThat(simulation.run().trace()).isNotEmpty().isEqualTo(simulation.run().trace());
  }

  private static StateMachineSimulation<String, String, String, ?> checked(
      StateMachineSimulation<String, String, String, StateMachine<String, String, String>> plain) {
    return plain
        .deterministicApply()
        .snapshotRoundTrip()
        .linearizable(new ShelvesModel())
        .seeds(FIRST_SEED, SEEDS);
  }
}

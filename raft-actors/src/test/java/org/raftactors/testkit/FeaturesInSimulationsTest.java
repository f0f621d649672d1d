package org.raftactors.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.raftactors.ApplyContext;
import org.raftactors.SnapshotReader;

/** Sessions, request ids, tickets, timers, read levels, streams and sleep at real replicas. */
@ExtendWith(QuietLogs.class)
@Tag("long")
class FeaturesInSimulationsTest {
  private static final long FIRST = Long.getLong("features.seed", 1);
  private static final int SEEDS = Integer.getInteger("features.seeds", 4);

  /** Counts its commands, and stores the count after some batches. */
  private static final class StoredCounter extends KeyValues {
    private final Storage storage;

    StoredCounter(Storage storage) {
      this.storage = storage;
      values.put("sum", storage.sum);
    }

    @Override
    public String apply(ApplyContext context, String command) {
      return super.apply(context, "sum=" + (Long.parseLong(query("sum")) + 1));
    }

    @Override
    public void endBatch(long index) {
      if (index % 3 != 0) {
        store(index);
      }
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
      super.restore(in);
      store(in.index());
    }

    private void store(long index) {
      storage.sum = query("sum");
      storage.index = index;
    }

    @Override
    public long durableIndex() {
      return storage.index;
    }
  }

  private static final class Storage {
    private String sum = "0";
    private long index;
  }

  private static StateMachineSimulation<String, String, String, KeyValues> withEverything() {
    return StateMachineSimulation.of(KeyValues.CODECS, KeyValues::new, KeyValues::load)
        .using(Feature.values())
        .linearizable(new KeyValues.Model())
        .replicasAgree()
        .deterministicApply()
        .snapshotRoundTrip()
        .operations(60);
  }

  @Test
  void everyFeature_keepsItsPromises_despiteAnyFault() {
    SimulationReport report =
        withEverything()
            .replicas(Integer.getInteger("features.replicas", 3))
            .seeds(FIRST, 2 * SEEDS)
            .run();

    assertThat(report.unknown()).isZero();
    assertThat(report.committed()).isGreaterThan(40L * SEEDS);
    assertThat(report.elections()).isGreaterThan(report.seeds());
    assertThat(report.restored()).isPositive();
  }

  @Test
  void sum_isExact_withStorageOfItsOwn() {
    Set<String> sums = new TreeSet<>();
    SimulationReport report =
        StateMachineSimulation.withStorage(
                KeyValues.CODECS,
                Storage::new,
                StoredCounter::new,
                (random, number) -> Operation.command("add"))
            .using(Feature.SESSIONS, Feature.REQUEST_IDS, Feature.STREAMS)
            .replicasAgree(
                counter -> {
                  sums.add(counter.query("sum"));
                  return counter.values;
                })
            .deterministicApply()
            .operations(60)
            .seeds(FIRST, SEEDS)
            .run();

    assertThat(sums).containsExactly("60");
    assertThat(report.committed()).isEqualTo(60L * SEEDS);
    assertThat(report.restarts()).isPositive();
  }

  @Test
  void streamsAndReads_keepTheirPromises_withPlainCommands() {
    SimulationReport report =
        withEverything()
            .using(Feature.STREAMS, Feature.LEASE_READS, Feature.TOKEN_READS)
            .seeds(FIRST, SEEDS)
            .run();

    assertThat(report.answered()).isGreaterThan(20L * SEEDS);
  }

  /** Sessions soon leave a silent leader, so its successor commits while it is still paused. */
  @Test
  void leaseReads_missNoWrite_afterALeaderWasPaused() {
    LoadGenerator<String, String> mostlyWrites =
        (random, number) ->
            number % 10 == 0 ? Operation.query("k") : Operation.command("k=" + number);
    SimulationReport report =
        StateMachineSimulation.of(KeyValues.CODECS, KeyValues::new, mostlyWrites)
            .using(Feature.LEASE_READS, Feature.SESSIONS)
            .faults(Fault.PAUSES, Fault.CLOCKS)
            .withoutSnapshots()
            .clients(9)
            .seeds(FIRST, SEEDS)
            .run();

    assertThat(report.elections()).isGreaterThan(report.seeds());
  }

  /** Also run with a planted bug. */
  static SimulationReport runTimersInSleep() {
    return withEverything()
        .using(Feature.TIMERS, Feature.SLEEP)
        .faults()
        .clients(1)
        .operations(10)
        .seeds(1, 3)
        .run();
  }

  @Test
  void timers_fire_inAPartitionThatSleeps() {
    assertThat(runTimersInSleep().trace()).anyMatch(line -> line.contains("falls asleep"));
  }

  @Test
  void seed_repeatsItsRun_withEveryFeature() {
    List<String> alone = withEverything().seed(2).run().trace();

    assertThat(String.join("\n", alone))
        .contains("Numbered[", "Once[", "Decide[", "SetTimer[", "gets index");
    assertThat(withEverything().seeds(1, 2).run().trace()).isEqualTo(alone);
  }
}

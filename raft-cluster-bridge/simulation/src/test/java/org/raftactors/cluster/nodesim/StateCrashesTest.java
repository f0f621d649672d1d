package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.losses.LossFault;
import org.raftactors.cluster.nodesim.operator.PartitionCall;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Storm;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.cluster.nodesim.state.CrashTable;
import org.raftactors.cluster.nodesim.state.OnDisk;
import org.raftactors.cluster.nodesim.state.OpenBatches;
import org.raftactors.cluster.nodesim.state.StateFault;

/** Leads nodes with state on disk through each state that a crash or a fault can leave. */
@Tag("long")
class StateCrashesTest {

  /** One or two seeds are usually enough. */
  private static final int MOST_SEEDS = 8;

  private final List<Step> steps = new ArrayList<>();

  @Test
  void crashesAndFaults_leaveEachState_withoutBreakingPromises() {
    add(0, 3_000, StateFault.KILL_AFTER_RESHAPING, PartitionCall.SPLIT);
    add(0, 9_000, StateFault.KILL_AFTER_RESHAPING, PartitionCall.SPLIT);
    add(0, 15_000, StateFault.KILL_AFTER_RESHAPING, PartitionCall.MERGE);
    add(1, 500, StateFault.KILL_AFTER_RESHAPING, PartitionCall.MERGE);
    add(1, 6_000, StateFault.FAILED_RESTORE, StateFault.DAMAGED_STATE);
    add(1, 12_000, ProcessFault.KILL);
    add(1, 15_000, StateFault.FULL_STATE);
    add(2, 1_000, LossFault.LOSE_MAJORITY);
    Map<String, Object> settings =
        Map.of("raft-actors.node.partitions", 1, "raft-actors.sleep.after", "2s");
    Shape shape = OnDisk.of(new Shape(3, 0, 1_000_000, settings));

    Set<CrashTable.Line> missing = EnumSet.allOf(CrashTable.Line.class);
    for (int seed = 1; seed <= MOST_SEEDS && !missing.isEmpty(); seed++) {
      Run.Outcome outcome = Run.of(new Schedule(seed, shape, 3, steps));
      assertThat(outcome.violation()).as("seed %d", seed).isNull();
      missing.removeIf(line -> outcome.counters().containsKey(line.toString()));
    }

    assertThat(missing).isEmpty();
  }

  @Test
  void refusedCommands_haveNoEffect_afterCrashesSplitsAndMerges() {
    add(0, 3_000, StateFault.KILL_AFTER_RESHAPING, PartitionCall.SPLIT);
    add(0, 8_000, ProcessFault.KILL);
    add(0, 11_000, StateFault.DAMAGED_STATE);
    add(0, 15_000, PartitionCall.MERGE);
    Map<String, Object> settings = Map.of("raft-actors.node.partitions", 2, OnDisk.REFUSALS, true);
    Shape shape = OnDisk.of(new Shape(3, 0, 1_000_000, settings));

    Run.Outcome outcome = Run.of(new Schedule(1, shape, 1, steps));

    assertThat(outcome.violation()).isNull();
    assertThat(outcome.counters()).containsKey(OnDisk.REFUSALS);
  }

  @Test
  void bulkyCommands_endTheirBatchesEarly_whenReplicasCatchUpOrRebuild() {
    add(0, 5_000, ProcessFault.KILL);
    add(0, 12_000, StateFault.DAMAGED_STATE);
    Map<String, Object> settings =
        Map.of("raft-actors.node.partitions", 1, OpenBatches.SETTING, true);
    Shape shape = OnDisk.of(new Shape(3, 0, 1_000_000, settings));

    Run.Outcome outcome = Run.of(new Schedule(1, shape, 1, steps));

    assertThat(outcome.violation()).isNull();
    assertThat(outcome.counters()).containsKey(OpenBatches.FULL);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void fullStateStores_breakNoPromise_whenTheyOutlastACalm(int full) {
    Action fill =
        new Action() {
          @Override
          public String name() {
            return "FULL_STATES";
          }

          @Override
          public boolean perform(Occasion on) {
            return on.site().machines().stream()
                .limit(full)
                .map(each -> new Occasion(on.site(), each, on.random(), on.ending()))
                .allMatch(StateFault.FULL_STATE::perform);
          }
        };
    steps.add(new Step(0, 0, Duration.ofSeconds(15), fill, Trigger.NONE, Duration.ZERO, 1));
    Shape shape = OnDisk.of(new Shape(3, 0, 1_000_000, Map.of("raft-actors.node.partitions", 1)));

    Run.Outcome outcome = Run.of(new Schedule(1, shape, 1, steps));

    assertThat(outcome.violation()).isNull();
    assertThat(outcome.counters()).containsKey(Storm.counterOf(fill, Trigger.NONE));
  }

  private void add(int round, long atMillis, Action... actions) {
    for (Action action : actions) {
      Duration at = Duration.ofMillis(atMillis + steps.size());
      steps.add(new Step(steps.size(), round, at, action, Trigger.NONE, Duration.ofSeconds(5), 0));
    }
  }
}

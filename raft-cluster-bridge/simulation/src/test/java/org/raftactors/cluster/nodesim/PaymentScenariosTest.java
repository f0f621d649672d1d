package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.nodesim.clients.BackupAction;
import org.raftactors.cluster.nodesim.clients.PaymentAction;
import org.raftactors.cluster.nodesim.clients.Payments;
import org.raftactors.cluster.nodesim.faults.ApplicationFault;
import org.raftactors.cluster.nodesim.faults.NetworkFault;
import org.raftactors.cluster.nodesim.faults.Peak;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.levels.LevelCall;
import org.raftactors.cluster.nodesim.levels.LowLevel;
import org.raftactors.cluster.nodesim.losses.LossFault;
import org.raftactors.cluster.nodesim.machine.Costs;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.Money;
import org.raftactors.cluster.nodesim.operator.PartitionCall;
import org.raftactors.cluster.nodesim.rush.Opening;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.cluster.nodesim.state.OnDisk;
import org.raftactors.cluster.nodesim.state.Packets;
import org.raftactors.cluster.nodesim.state.Paths;
import org.raftactors.cluster.nodesim.state.Recording;
import org.raftactors.cluster.nodesim.state.Spills;

/** Shows that the runs with transfers between accounts reach the situations that are judged. */
@Tag("long")
class PaymentScenariosTest {

  /** A few seeds are usually enough. */
  private static final int MOST_SEEDS = 30;

  private final List<Step> steps = new ArrayList<>();
  private final Map<String, Object> settings =
      new TreeMap<>(Map.of("raft-actors.node.partitions", 3, Bank.SETTING, true));

  @Test
  void money_keepsItsSum_afterRefusalsCrashesSplitsAndMerges() {
    add(3_000, PartitionCall.SPLIT);
    add(8_000, ProcessFault.KILL);
    add(14_000, PartitionCall.MERGE);

    reach(3, true, "money: REFUND", "money: redeliver says true");
  }

  @Test
  void money_keepsItsSum_whenSpilledBatchesAreRefusedBesideOtherWrites() {
    settings.put(Spills.SETTING, true);
    settings.putAll(ApplicationFault.THREADS_THAT_MAY_HANG);
    for (int at = 3_000; at < 15_000; at += 3_000) {
      add(at, PaymentAction.PAYMENTS);
    }
    add(9_200, ProcessFault.KILL);

    reach(3, true, Spills.PAUSED, "money: batch committed", "money: batch rejected");
  }

  @Test
  void operator_dropsOrPermitsRefusedMessages() {
    add(8_000, ProcessFault.KILL);

    reach(
        3,
        true,
        "money: dropMessage says true",
        "money: cause of a refusal removed",
        "money: holdPair answered");
  }

  @Test
  void money_keepsItsSum_whenABackupFromAmidTransfersAndFaultsIsRestored() {
    settings.put(BackupAction.OLDER, false);
    add(4_000, BackupAction.BACKUP);
    add(4_100, PartitionCall.SPLIT);
    add(8_000, BackupAction.BACKUP);
    add(8_050, ProcessFault.KILL);
    add(13_000, BackupAction.BACKUP);
    add(18_000, LossFault.LOSE_ALL);
    reach(3, false, BackupAction.AMID_TRANSFERS, "money: inherited pair fits");
  }

  @Test
  void money_keepsItsSum_whenAPeakMeetsACrashAndASplit() {
    settings.putAll(Costs.SETTINGS);
    settings.putAll(Map.of(Recording.SETTING, true, Paths.PERCENT, 70));
    List.of(3_000, 9_000).forEach(at -> add(at, Peak.PEAK_OF_SLOW_REQUESTS));
    add(3_400, ProcessFault.KILL);
    add(9_200, PartitionCall.SPLIT);

    reach(3, true, Payments.IN_A_PEAK);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pairsThatDoNotFit_areHeldAndRepaired_afterARestore(boolean records) {
    settings.put(BackupAction.OLDER, true);
    if (records) {
      settings.put(Recording.SETTING, true);
    }
    add(12_000, BackupAction.BACKUP);
    add(17_000, LossFault.LOSE_ALL);

    reach(3, false, "money: node reports pairs that do not fit", Money.HELD, Money.REPAIRED);
  }

  @Test
  void pairsThatDoNotFit_areReportedAndRepaired_afterARecovery() {
    add(13_000, NetworkFault.PARTIAL_CUT);
    add(15_000, LossFault.LOSE_MAJORITY);

    reach(3, false, "money: node reports pairs that do not fit", Money.REPAIRED);
  }

  @Test
  void accounts_areJudged_afterARecoveryThatLosesASplitPartition() {
    add(1_000, Opening.REPLICATE_ONCE);
    add(8_000, PartitionCall.SPLIT);
    add(11_000, PartitionCall.SPLIT);
    add(14_000, PartitionCall.SPLIT);
    add(18_000, LossFault.LOSE_MAJORITY);

    reach(3, false, "recovered log that splits state on disk");
  }

  @Test
  void readModel_getsEachRowOnce_whenItIsRebuiltAmidCrashesSplitsAndMerges() {
    settings.put(Recording.SETTING, true);
    add(3_000, PartitionCall.SPLIT);
    add(8_000, ProcessFault.KILL);
    add(14_000, PartitionCall.MERGE);
    List.of(3_000, 8_000, 14_000).forEach(at -> add(at, PaymentAction.PAYMENTS));
    reach(3, false, "read model rebuilt");
  }

  @Test
  void money_keepsItsSum_whenTheDirectPathOpensAmidASplitAMergeAndARestore() {
    settings.putAll(Map.of(Recording.SETTING, true, LowLevel.SETTING, true, Paths.PERCENT, 70));
    add(5_000, LevelCall.RAISE_TO_THE_NEWEST_LEVEL);
    add(7_000, PartitionCall.SPLIT);
    add(12_000, PartitionCall.MERGE);
    List.of(4_500, 7_000, 12_000).forEach(at -> add(at, PaymentAction.PAYMENTS));
    add(14_000, BackupAction.BACKUP);
    add(18_000, LossFault.LOSE_ALL);

    reach(
        3,
        false,
        "raise: map has reached the newest level",
        Packets.DIRECT + "message",
        Packets.DIRECT + "DUE");
  }

  private void reach(int nodes, boolean refusals, String... counters) {
    settings.put(Payments.REFUSALS, refusals);
    Shape shape = OnDisk.of(new Shape(nodes, 0, 1_000_000, settings));
    List<String> missing = new ArrayList<>(List.of(counters));
    for (int seed = 1; seed <= MOST_SEEDS && !missing.isEmpty(); seed++) {
      Run.Outcome outcome = Run.of(new Schedule(seed, shape, 1, steps));
      assertThat(outcome.violation()).as("seed %d", seed).isNull();
      assertThat(outcome.counters()).containsKey(Money.EXACT);
      missing.removeIf(outcome.counters()::containsKey);
    }
    assertThat(missing).isEmpty();
  }

  private void add(long atMillis, Action action) {
    Duration at = Duration.ofMillis(atMillis);
    steps.add(new Step(steps.size(), 0, at, action, Trigger.NONE, Duration.ofSeconds(3), 0));
  }
}

package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.nodesim.clients.BackupAction;
import org.raftactors.cluster.nodesim.clients.Flows;
import org.raftactors.cluster.nodesim.faults.NetworkFault;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.losses.LossFault;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.mail.WithOutbox;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.operator.PartitionCall;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Trigger;

/** The bound of stale reads, the order of a caller's commands, flows and the outbox. */
class ClientPromisesTest {

  /** A few seeds are usually enough. */
  private static final int MOST_SEEDS = 30;

  private static final String KEY = "k1";

  private final List<Step> steps = new ArrayList<>();

  /** The suspension is too short for the node's own check, which takes two seconds for a pause. */
  @Test
  void replacedLeader_refusesStaleReads_whenItsMonotonicClockHasMissedASuspension() {
    Map<String, Object> settings =
        Map.of(
            "raft-actors.partition.election-timeout-min", "500ms",
            "raft-actors.partition.election-timeout-max", "600ms");
    ReadLevel recent = ReadLevel.stale(Duration.ofMillis(300));
    try (SteeredCluster cluster = new SteeredCluster(3, settings).start()) {
      Machine leader = cluster.node(1);
      NodeProcess at = leader.process();
      PartitionId partition = at.node().partitionFor(KEY);
      cluster.transfer(1, partition.value(), leader.nodeId());
      cluster.pass(1);
      assertThat(cluster.answer(cluster.clients.writeAndRead(at, KEY))).isTrue();
      assertThat(cluster.answer(cluster.clients.read(at, KEY, recent))).isTrue();

      at.process().pause();
      leader.clock().standStill(true);
      cluster.site.network().add(Network.Fault.cut(Set.of("n2", "n3"), Set.of(leader.name())));
      cluster.world.runFor(Duration.ofMillis(1_300));
      var write = cluster.clients.write(cluster.node(2).process(), KEY);
      cluster.world.runFor(Duration.ofMillis(500));
      assertThat(write).isCompletedWithValue(true);
      leader.clock().standStill(false);
      at.process().resume();

      assertThat(cluster.answer(cluster.clients.read(at, KEY, recent))).isFalse();
    }
  }

  @Test
  @Tag("long")
  void schedules_reachWhatIsJudged_afterCrashesSplitsAndMerges() {
    add(3_000, PartitionCall.SPLIT);
    add(8_000, ProcessFault.KILL);
    add(14_000, PartitionCall.MERGE);

    reach("order: PLAIN calls overlap", "flow: serves in a calm", "outbox: settled");
  }

  @Test
  @Tag("long")
  void schedules_reachFailingFlowsAndLaggingReads_whenTheNetworkIsCut() {
    add(2_000, NetworkFault.CUT);
    add(7_000, NetworkFault.CUT);
    add(12_000, NetworkFault.DELAY);

    reach(
        "order: SESSION calls overlap",
        "stale read lacks a write",
        "flow: fails",
        "flow: applied command taken again");
  }

  @Test
  @Tag("long")
  void pairsOfAnOutbox_areRepaired_afterARecovery() {
    add(5_000, BackupAction.BACKUP);
    add(13_000, NetworkFault.PARTIAL_CUT);
    add(15_000, LossFault.LOSE_MAJORITY);

    reach("outbox: repair");
  }

  private void reach(String... counters) {
    Map<String, Object> settings =
        Map.of("raft-actors.node.partitions", 3, WithOutbox.SETTING, true, Flows.SETTING, true);
    List<String> missing = new ArrayList<>(List.of(counters));
    for (int seed = 1; seed <= MOST_SEEDS && !missing.isEmpty(); seed++) {
      Run.Outcome outcome =
          Run.of(new Schedule(seed, new Shape(3, 0, 1_000_000, settings), 1, steps));
      assertThat(outcome.violation()).as("seed %d", seed).isNull();
      assertThat(outcome.counters()).containsKey("outbox: at rest");
      missing.removeIf(outcome.counters()::containsKey);
    }
    assertThat(missing).isEmpty();
  }

  private void add(long atMillis, Action action) {
    Duration at = Duration.ofMillis(atMillis);
    steps.add(new Step(steps.size(), 0, at, action, Trigger.NONE, Duration.ofSeconds(4), 0));
  }
}

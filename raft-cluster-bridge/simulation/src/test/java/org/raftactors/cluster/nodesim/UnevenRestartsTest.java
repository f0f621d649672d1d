package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.CountingCluster.in;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.state.DiskLedger;
import org.raftactors.cluster.nodesim.state.StateDisk;

/** Replicas with state on disk start at different indexes, so they cannot compare at once. */
@Tag("long")
class UnevenRestartsTest {

  private static final Map<String, Object> SETTINGS =
      Map.of(
          StateDisk.SETTING,
          true,
          "raft-actors.node.partitions",
          4,
          "raft-actors.node.eager-partitions",
          1);

  @Test
  void replicaWithTheLongestLog_campaignsAsUsual_whileItWaitsForItsComparison() {
    try (CountingCluster cluster = new CountingCluster(3, SETTINGS)) {
      Machine ahead = cluster.first();
      Machine lagging = cluster.site.machines().get(1);
      writeToAllPartitions(cluster, Duration.ofSeconds(10));
      cluster.pass(1);
      stop(cluster, lagging);
      writeToAllPartitions(cluster, Duration.ofSeconds(10));
      stop(cluster, ahead);
      cluster.site.machines().get(2).kill();

      ahead.start();
      lagging.start();
      cluster.world.runUntil(() -> cluster.site.serving().size() == 2, Duration.ofMinutes(1));

      writeToAllPartitions(cluster, Duration.ofSeconds(3));
    }
  }

  @Test
  void replicasThatAllDiffer_goOn_afterRestartsBesideADeadNode() {
    Map<String, Object> settings = Map.of(StateDisk.SETTING, true, DiskLedger.CHANGED, true);
    try (CountingCluster cluster = new CountingCluster(3, settings)) {
      NodeProcess at = cluster.first().process();
      cluster.await(in(at, () -> at.client().propose("k0", "k0 " + DiskLedger.RANDOM)), 10);
      cluster.pass(20);
      cluster.site.machines().get(2).kill();
      for (Machine each : cluster.site.machines().subList(0, 2)) {
        stop(cluster, each);
        each.start();
        cluster.pass(20);
      }

      writeToAllPartitions(cluster, Duration.ofSeconds(15));
    }
  }

  private static void writeToAllPartitions(CountingCluster cluster, Duration within) {
    NodeProcess at = cluster.first().process();
    for (int i = 0; i < 16; i++) {
      String key = "k" + i;
      assertThat(cluster.await(in(at, () -> at.client().propose(key, key + " x", within)), 20))
          .isInstanceOf(ProposalResult.Committed.class);
    }
  }

  private static void stop(CountingCluster cluster, Machine machine) {
    machine.stop();
    assertThat(cluster.world.runUntil(() -> machine.process() == null, Duration.ofMinutes(2)))
        .isTrue();
  }
}

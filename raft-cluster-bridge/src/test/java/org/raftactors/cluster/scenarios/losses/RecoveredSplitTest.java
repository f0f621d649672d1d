package org.raftactors.cluster.scenarios.losses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.NodeMaps.mapOf;
import static org.raftactors.cluster.fixtures.ManualControl.granted;
import static org.raftactors.cluster.fixtures.ManualControl.soon;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.fixtures.GatedRegisters;
import org.raftactors.cluster.fixtures.ManualControl;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.map.system.PlanStep;
import org.raftactors.cluster.internal.operations.recovery.ClusterRecovery;
import org.raftactors.cluster.internal.operations.recovery.PlannedPartition;
import org.raftactors.cluster.internal.operations.recovery.RecoveryPlan;
import org.raftactors.cluster.internal.operations.recovery.SurvivorReport;

/**
 * Recovery from a node that has the parent's whole log, and was still writing the child's seed. The
 * two cases differ in one entry of the map only.
 */
@Tag("release")
@Tag("nodes")
class RecoveredSplitTest {

  private static final List<String> KEYS = IntStream.range(0, 32).mapToObj(i -> "key" + i).toList();
  private static final PartitionId P1 = new PartitionId(1);
  private static final String ONE = "raft-actors.node.partitions = 1";

  @TempDir private Path directory;

  @Test
  void parent_keepsAllKeys_ifTheSplitWasStillOpen() throws IOException {
    recoverFromN3(false);
  }

  @Test
  void parent_keepsAllKeys_ifTheOthersHadClosedTheSplit() throws IOException {
    recoverFromN3(true);
  }

  private void recoverFromN3(boolean closed) throws IOException {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3")) {
      splitWhileN3IsSlow(cluster, closed);
      ClusterRecovery survivor = ClusterRecovery.of(directory.resolve("n3"));
      List<SurvivorReport> reports = List.of(survivor.collect());
      RecoveryPlan plan =
          ClusterRecovery.plan(
              reports, Set.copyOf(ClusterRecovery.plan(reports, Set.of()).unaccepted()));
      assertThat(plan.partitions())
          .filteredOn(each -> each.partition() > 0)
          .extracting(PlannedPartition::loss)
          .containsExactly(closed ? PlannedPartition.Loss.PARTIAL : PlannedPartition.Loss.POSSIBLE);
      survivor.apply(plan);
      cluster.up("n3", ONE);
      cluster.awaitReady();

      assertThat(KEYS)
          .map(key -> cluster.read("n3", key, ReadLevel.LINEARIZABLE))
          .as(String.join("\n", plan.describe()))
          .isEqualTo(KEYS);
    }
  }

  private static void splitWhileN3IsSlow(RealCluster cluster, boolean closed) {
    GatedRegisters slow = new GatedRegisters();
    slow.close(P1, GatedRegisters.Gate.SEED);
    try {
      cluster.up("n1", ONE, RealCluster.ABRUPT);
      cluster.up("n2", ONE, RealCluster.ABRUPT);
      cluster.up("n3", slow.application(), ONE, RealCluster.ABRUPT);
      cluster.awaitReady();
      cluster.awaitIntroduced();
      KEYS.forEach(key -> cluster.put("n1", key, key));
      ManualControl control = new ManualControl(cluster);
      control.suspendControllers();
      ClusterPartitions partitions = cluster.get("n1").node().cluster().partitions();
      control.advancePlan(
          granted(() -> partitions.split(P1)).plan().id(),
          step ->
              !closed
                  && step instanceof PlanStep.Tell tell
                  && tell.plan().phase() == Plan.Phase.DONE);
      soon("n3 writes the seed").until(slow::areAllReached);
      soon("n3 has the map").until(() -> mapOf(cluster.get("n3").node()).equals(control.map()));
      List.of("n1", "n2").forEach(cluster::kill);
      cluster.get("n3").system().terminate();
    } finally {
      slow.crash();
    }
    done(cluster.get("n3").system().getWhenTerminated());
    cluster.kill("n3");
  }
}

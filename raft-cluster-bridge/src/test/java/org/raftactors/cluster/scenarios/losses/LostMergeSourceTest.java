package org.raftactors.cluster.scenarios.losses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.fixtures.ManualControl.granted;
import static org.raftactors.cluster.fixtures.ManualControl.soon;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.fixtures.ManualControl;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.map.system.PlanStep;
import org.raftactors.cluster.internal.operations.recovery.ClusterRecovery;
import org.raftactors.cluster.internal.operations.recovery.RecoveryPlan;
import org.raftactors.cluster.internal.operations.recovery.StoppedNodes;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.snapshot.ReadOnlySnapshots;

/** Recovery of a node that has copied the sources of merges, whose only replicas are lost. */
@Tag("release")
@Tag("nodes")
class LostMergeSourceTest {
  private static final List<String> KEYS = IntStream.range(0, 48).mapToObj(i -> "key" + i).toList();
  private static final PartitionId P1 = new PartitionId(1);
  private static final PartitionId P2 = new PartitionId(2);
  private static final PartitionId P3 = new PartitionId(3);
  private static final PartitionId CHILD = new PartitionId(4);

  @TempDir private Path directory;

  @Test
  void everyKey_isRecovered_fromTheCopies() throws IOException {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2")) {
      loseSources(cluster);
      Path node = directory.resolve("n1");
      ClusterRecovery survivor = ClusterRecovery.of(node);
      assertDamageIsNamed(node);

      RecoveryPlan plan = ClusterRecovery.plan(List.of(survivor.collect()), Set.of());
      assertThat(plan.unaccepted()).isEmpty();
      StoppedNodes.crashAfter("copy of p2", node, plan);
      survivor.apply(plan);
      cluster.founder("n1", List.of("n1"));
      cluster.awaitReady();
      assertThat(KEYS).map(key -> cluster.read("n1", key, ReadLevel.LINEARIZABLE)).isEqualTo(KEYS);
      KEYS.forEach(key -> cluster.put("n1", key, "new"));
    }
  }

  /** One source has its initial range, and its merge is decided. The other is a child. */
  private static void loseSources(RealCluster cluster) {
    String settings = "raft-actors { node.partitions = 3, reshaping.give-up-after = 10m }";
    ClusterPartitions partitions =
        cluster.founder("n1", List.of("n1"), settings).node().cluster().partitions();
    cluster.awaitReady();
    KEYS.stream()
        .map(key -> cluster.get("n1").client().propose(key, key + "=" + key))
        .toList()
        .forEach(result -> assertThat(done(result)).isInstanceOf(ProposalResult.Committed.class));
    done(partitions.balance(false));
    done(partitions.whenDone(granted(() -> partitions.split(P3))));
    done(cluster.get("n1").node().takeSnapshot(P2, LONG));
    cluster.join("n2", "", "n1");
    cluster.awaitReady();
    for (PartitionId source : List.of(P2, CHILD)) {
      done(
          partitions.whenDone(
              granted(() -> partitions.move(source, new NodeId("n1"), new NodeId("n2")))));
    }

    ManualControl control = new ManualControl(cluster);
    control.suspendControllers();
    control.advancePlan(
        granted(() -> partitions.merge(P1, P2)).plan().id(),
        step -> step instanceof PlanStep.Append append && append.partition().equals(P1));
    control.advancePlan(
        granted(() -> partitions.merge(P3, CHILD)).plan().id(), PlanStep.Tell.class::isInstance);
    soon("the old replicas are deleted")
        .until(() -> hasEnded(cluster, P2) && hasEnded(cluster, CHILD));
    cluster.down("n2");
    cluster.down("n1");
  }

  /** The mark of its end is durable before a replica's snapshots go. */
  private static boolean hasEnded(RealCluster cluster, PartitionId partition) throws IOException {
    String id = done(cluster.get("n1").started()).clusterId();
    return new ReadOnlySnapshots(
            new NodeDirectory(cluster.directory.resolve("n1")).snapshots(),
            ReplicaSpec.ofChild(id, partition, new ReplicaId(1)))
        .list()
        .usable()
        .isEmpty();
  }

  private static void assertDamageIsNamed(Path node) throws IOException {
    Path copy;
    try (Stream<Path> files = Files.walk(node)) {
      copy = files.filter(file -> file.toString().contains("-into-p1-")).findAny().orElseThrow();
    }
    byte[] sound = Files.readAllBytes(copy);
    byte[] damaged = sound.clone();
    damaged[damaged.length - 60] ^= 1;
    Files.write(copy, damaged);
    Map<Path, Integer> before = StoppedNodes.contents(node);

    RecoveryPlan plan = ClusterRecovery.plan(List.of(ClusterRecovery.of(node).collect()), Set.of());
    assertThat(plan.unaccepted()).containsExactly(P2);
    assertThat(plan.describe())
        .anyMatch(line -> line.contains("copy of p2 for a merge, which is damaged"));
    assertThat(StoppedNodes.contents(node)).isEqualTo(before);
    Files.write(copy, sound);
  }
}

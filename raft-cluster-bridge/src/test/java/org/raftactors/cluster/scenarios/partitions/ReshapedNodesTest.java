package org.raftactors.cluster.scenarios.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.fixtures.ManualControl.soon;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.SnapshotResult;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.fixtures.GatedRegisters.Gate;
import org.raftactors.cluster.internal.map.system.PlanStep;

/** Splits and merges on four nodes, led by their own controllers. */
@Tag("release")
@Tag("nodes")
class ReshapedNodesTest {

  private static final NodeId N3 = new NodeId("n3");
  private static final NodeId N4 = new NodeId("n4");

  /** A snapshot replaces all of the log before it. */
  private static final String SETTINGS =
      """
      raft-actors.partition { snapshots-kept = 1, log-kept-entries = 1 }
      raft-actors.partition { log-kept-bytes = 1, log-kept-for-followers-bytes = 1 }
      """;

  private static ReshapedCluster cluster;

  @BeforeAll
  static void start(@TempDir Path directory) {
    cluster = new ReshapedCluster(directory, 8, SETTINGS);
    cluster.start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static PartitionId p(long id) {
    return new PartitionId(id);
  }

  @Test
  @DisplayName("S-3: every replica has its keys after a split and a merge")
  void keys_keepTheirValues_throughASplitAndAMerge() {
    PartitionId child = cluster.complete(map -> map.split(p(1)));
    cluster.write(Set.of(p(1), child)::contains);
    cluster.awaitSettled();

    assertThat(cluster.complete(map -> map.merge(child, p(1)))).isEqualTo(p(1));
    cluster.write(p(1)::equals);
    cluster.awaitSettled();
    soon("the source is deleted").until(() -> cluster.snapshots("n1", child), List::isEmpty);
  }

  @Test
  void merge_copiesTheSource_fromOtherNodes() {
    // Two voters, so the merge cannot do without n4, which has no replica of the source.
    keepVoters(p(2), 2);
    keepVoters(p(3), 2);
    NodeId from = cluster.control.partition(p(2)).replicas().get(0).node();
    cluster.complete(map -> map.move(p(2), from, N4));
    assertThat(cluster.control.partition(p(3)).replicaOn(N4)).isNull();

    cluster.complete(map -> map.merge(p(2), p(3)));

    keepVoters(p(2), 3);
    cluster.awaitSettled();
  }

  @Test
  void merge_addsVotersToItsSurvivor_beforeItBegins() {
    PartitionId child = cluster.complete(map -> map.split(p(1)));
    keepVoters(p(1), 1);

    long merge = cluster.begin(map -> map.merge(p(1), child)).id();

    assertThat(cluster.control.partition(p(1)).replicas()).hasSize(3);
    soon("the merge").until(() -> cluster.control.map().plan(merge).isEmpty());
    assertThat(cluster.control.map().partition(child)).isNull();
    cluster.awaitSettled();
  }

  private static void keepVoters(PartitionId id, int factor) {
    cluster.complete(map -> map.replicate(id, factor));
    soon(factor + " voters")
        .until(
            () -> cluster.control.partition(id),
            each -> each.replicas().size() == factor && !each.isBusy());
  }

  /** No plan begins without all its replicas. So n3 lags at first, and is down for their ends. */
  @Test
  @DisplayName("108, 112: a node that was down gets its children, and deletes what has gone")
  void node_catchesUp_afterItMissedSeveralReshapes() {
    Stream.of(p(4), p(5), p(6)).forEach(id -> cluster.gates("n3").close(id, Gate.SEED));
    cluster.gates("n3").close(p(8), Gate.RESTORE);
    cluster.complete(map -> map.split(p(4)));
    PartitionId leaving = cluster.complete(map -> map.split(p(5)));
    cluster.complete(map -> map.split(p(6)));
    cluster.complete(map -> map.merge(p(7), p(8)));
    splitJustAfterTheCrashOfN3(p(4));

    // One child leaves n3, and half of it is merged away. Another stays, but its parent leaves.
    cluster.complete(map -> map.move(leaving, N3, N4));
    cluster.complete(map -> map.move(p(6), N3, N4));
    PartitionId grandchild = cluster.complete(map -> map.split(leaving));
    cluster.complete(map -> map.merge(grandchild, p(6)));
    cluster.write(id -> true);
    cluster.up("n3");

    cluster.awaitSettled();
    soon("the seed is deleted").until(() -> cluster.snapshots("n3", leaving), List::isEmpty);
    soon("the source is deleted").until(() -> cluster.snapshots("n3", p(8)), List::isEmpty);
  }

  /** Leaves n3 to pass the split by a snapshot, and so without a seed. */
  private static void splitJustAfterTheCrashOfN3(PartitionId parent) {
    cluster.control.suspendControllers();
    long plan = cluster.begin(map -> map.split(parent)).id();
    List<PlanStep> entry = new CopyOnWriteArrayList<>();
    cluster.control.advancePlan(plan, step -> step instanceof PlanStep.Append && entry.add(step));
    cluster.crash(List.of("n3"));
    cluster.control.resumeControllers();
    soon("the split")
        .until(
            () -> {
              cluster.control.take(entry.get(0));
              return cluster.control.map().plan(plan).isEmpty();
            });
    cluster.write(parent::equals);
    for (String id : List.of("n1", "n2")) {
      soon("the log forgets the split")
          .until(
              () ->
                  !(done(cluster.nodes.get(id).node().takeSnapshot(parent, LONG))
                      instanceof SnapshotResult.NotTaken));
    }
  }
}

package org.raftactors.cluster.scenarios.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.ManualControl.accepted;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.fixtures.RealCluster;

/** Votes, the notes of a node about itself and changes of the map may use the reserve of a disk. */
@Tag("release")
@Tag("nodes")
class NearlyFullDiskTest {

  private static final List<String> IDS = List.of("n1", "n2", "n3");
  private static final String ONE = "raft-actors.node.partitions = 1";

  private static final NodeId N1 = new NodeId("n1");

  @TempDir Path directory;

  @Test
  void cluster_startsAgain_whileOnlyTheReserveIsLeft() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3")) {
      IDS.forEach(id -> cluster.up(id, ONE));
      cluster.awaitReady();
      // An id would raise the level, which a node might have to store after its disk is full.
      cluster.putWithoutId("n1", "account", "100");
      IDS.forEach(cluster::down);
      String floor = onlyTheReserve();
      IDS.forEach(id -> cluster.up(id, ONE, floor));
      IDS.forEach(id -> done(cluster.get(id).started()));
      assertThat(cluster.read("n1", "account", ReadLevel.LINEARIZABLE)).isEqualTo("100");
    }
  }

  @Test
  void followerWithoutRoom_isReportedAsBehind() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3")) {
      cluster.up("n1", ONE);
      cluster.up("n2", ONE);
      cluster.up("n3", ONE, onlyTheReserve());
      for (int i = 0; i < 20; i++) {
        // With ids, n3 would also lack the rise of the level, and only these writes are to count.
        cluster.putWithoutId("n1", "account", "" + i);
      }
      await()
          .atMost(RealCluster.LONG)
          .untilAsserted(
              () ->
                  assertThat(done(cluster.get("n1").node().cluster().nodes()).get(2).report())
                      .hasValueSatisfying(
                          n3 -> assertThat(n3.entriesBehind()).isGreaterThanOrEqualTo(20)));
    }
  }

  @Test
  void readiness_forbidsAStop_ifAnotherVoterHasAFullDisk() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3")) {
      cluster.up("n1", ONE);
      cluster.up("n2", ONE);
      cluster.up("n3", ONE, onlyTheReserve());
      cluster.awaitReady("n1", "n2");
      RaftCluster asked = cluster.get("n2").node().cluster();
      await()
          .atMost(RealCluster.LONG)
          .untilAsserted(
              () ->
                  assertThat(done(asked.readiness(Set.of(N1))).problems())
                      .anyMatch(text -> text.matches("p1 .*n3 has a full disk.*")));
    }
  }

  @Test
  void newNode_takesOverTheData_whileWritesAreRejected() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2")) {
      restartAlone(cluster, belowTheFloor());
      cluster.join("n2", "", "n1");
      cluster.awaitReady("n2");
      accepted(() -> cluster.get("n2").node().cluster().leave(N1));
      cluster.awaitMoved("n2", "n1", "n2");
      assertThat(cluster.read("n2", "account", ReadLevel.LINEARIZABLE)).isEqualTo("100");
    }
  }

  @Test
  void namedPartition_isRemovedButNotCreated_whileWritesAreRejected() {
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      restartAlone(cluster, belowTheFloor());
      ClusterPartitions partitions = cluster.get("n1").node().cluster().partitions();

      PartitionChange removed = done(partitions.remove("orders").thenCompose(partitions::whenDone));
      assertThat(removed).isInstanceOf(PartitionChange.Done.class);
      assertThat(done(partitions.create("orders")))
          .isInstanceOfSatisfying(
              PartitionChange.Refused.class, no -> assertThat(no.text()).contains("disk space"));
    }
  }

  @Test
  void changeOfTheCluster_isRefusedForTheDisk_whileOnlyTheReserveIsLeft() {
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      restartAlone(cluster, onlyTheReserve());
      RaftCluster asked = cluster.get("n1").node().cluster();
      CompletionStage<ClusterChange> put = asked.data().put("a", "b");
      CompletionStage<PartitionChange> removed = asked.partitions().remove("orders");

      assertThat(done(put))
          .isInstanceOfSatisfying(
              ClusterChange.Refused.class, no -> assertThat(no.text()).contains("min-free-disk"));
      assertThat(done(removed))
          .isInstanceOfSatisfying(
              PartitionChange.Refused.class, no -> assertThat(no.text()).contains("min-free-disk"));
      assertThat(done(asked.explain()).findings().toString())
          .contains("p0 rejects changes of the cluster");
    }
  }

  /** Makes n1 a cluster of one node with a value, and starts it again with another setting. */
  private static void restartAlone(RealCluster cluster, String setting) {
    cluster.founder("n1", List.of("n1"), ONE);
    cluster.awaitReady();
    cluster.awaitIntroduced();
    cluster.put("n1", "account", "100");
    ClusterPartitions partitions = cluster.get("n1").node().cluster().partitions();
    done(partitions.create("orders").thenCompose(partitions::whenDone));
    cluster.down("n1");
    cluster.founder("n1", List.of("n1"), ONE, setting);
    done(cluster.get("n1").started());
  }

  /** A floor of which less than half is free: the disk is as large as it is. */
  private String onlyTheReserve() {
    return floor(directory.toFile().getUsableSpace() / 2 * 5);
  }

  /** A floor of which two thirds are free. */
  private String belowTheFloor() {
    return floor(directory.toFile().getUsableSpace() / 2 * 3);
  }

  private static String floor(long bytes) {
    return "raft-actors.persistence.rocksdb.store.min-free-disk = " + bytes + " B";
  }

  @Test
  void newCluster_begins_whileOnlyTheReserveIsLeft() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3")) {
      String floor = onlyTheReserve();
      IDS.forEach(id -> cluster.up(id, ONE, floor));
      IDS.forEach(id -> done(cluster.get(id).started()));
    }
  }
}

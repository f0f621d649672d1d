package org.raftactors.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.TestCluster.done;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;

/** Votes and deletions may use the last room on a disk; what a node notes about itself, too. */
class NearlyFullDiskTest {

  private static final List<String> IDS = List.of("n1", "n2", "n3");
  private static final String ONE = "raft-actors.node.partitions = 1";

  @TempDir Path directory;

  @Test
  void cluster_startsAgain_whileOnlyTheReserveIsLeft() {
    try (TestCluster cluster = new TestCluster(directory, "n1", "n2", "n3")) {
      IDS.forEach(id -> cluster.up(id, ONE));
      cluster.awaitReady();
      cluster.put("n1", "account", "100");
      IDS.forEach(cluster::down);
      String floor = onlyTheReserve();
      IDS.forEach(id -> cluster.up(id, ONE, floor));
      IDS.forEach(id -> done(cluster.get(id).started()));
      assertThat(cluster.read("n1", "account", ReadLevel.LINEARIZABLE)).isEqualTo("100");
    }
  }

  @Test
  void followerWithoutRoom_isReportedAsBehind() {
    try (TestCluster cluster = new TestCluster(directory, "n1", "n2", "n3")) {
      cluster.up("n1", ONE);
      cluster.up("n2", ONE);
      cluster.up("n3", ONE, onlyTheReserve());
      for (int i = 0; i < 20; i++) {
        cluster.put("n1", "account", "" + i);
      }
      await()
          .atMost(TestCluster.LONG)
          .untilAsserted(
              () ->
                  assertThat(done(cluster.get("n1").node().cluster().nodes()).get(2).report())
                      .hasValueSatisfying(
                          n3 -> assertThat(n3.entriesBehind()).isGreaterThanOrEqualTo(20)));
    }
  }

  /** A floor of which less than half is free: the disk is as large as it is. */
  private String onlyTheReserve() {
    long floor = directory.toFile().getUsableSpace() / 2 * 5;
    return "raft-actors.persistence.rocksdb.store.min-free-disk = " + floor + " B";
  }

  @Test
  void newCluster_begins_whileOnlyTheReserveIsLeft() {
    try (TestCluster cluster = new TestCluster(directory, "n1", "n2", "n3")) {
      String floor = onlyTheReserve();
      IDS.forEach(id -> cluster.up(id, ONE, floor));
      IDS.forEach(id -> done(cluster.get(id).started()));
    }
  }
}

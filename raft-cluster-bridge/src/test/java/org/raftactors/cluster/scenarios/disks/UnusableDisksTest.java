package org.raftactors.cluster.scenarios.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.internal.support.monitoring.Monitor;

/** Readiness and explanations name a disk that is unusable, even if no request has met it yet. */
@Tag("release")
@Tag("nodes")
class UnusableDisksTest {

  private static final String ONE_PARTITION = "raft-actors.node.partitions = 1";

  @TempDir Path directory;

  private static void awaitReported(RaftNode unready, RaftNode asked, String cause) {
    await()
        .atMost(LONG)
        .untilAsserted(
            () -> {
              assertThat(done(unready.health()).problems()).anyMatch(each -> each.contains(cause));
              assertThat(done(asked.cluster().explain()).findings())
                  .anyMatch(each -> each.text().contains(cause));
            });
  }

  @Test
  void idleNode_isNotReady_whenItsDirectoryHasVanished() throws IOException {
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      RaftNode n1 = cluster.up("n1", ONE_PARTITION).node();
      cluster.awaitReady();

      Files.move(directory.resolve("n1"), directory.resolve("elsewhere"));

      awaitReported(n1, n1, "cannot use its store: The files in the data directory");
    }
  }

  @Test
  void newNode_namesTheDisk_whenItHasNoRoomForTheMap() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2")) {
      List<String> first = List.of("n1");
      String shortLog =
          "raft-actors.partition { snapshots-kept = 1, log-kept-entries = 1, log-kept-bytes = 1 }";
      RaftNode n1 = cluster.founder("n1", first, ONE_PARTITION, shortLog).node();
      cluster.awaitReady();
      await()
          .atMost(LONG)
          .until(
              () -> Monitor.get(cluster.get("n1").system()).replica(ClusterMap.SYSTEM),
              map -> map.filter(own -> own.status().snapshots().baseIndex() > 0).isPresent());

      RaftNode n2 =
          cluster
              .up(
                  "n2",
                  cluster.nodes(first),
                  "raft-actors.node.join = on",
                  "raft-actors.partition.snapshot-min-free-disk = 1000 TiB")
              .node();

      awaitReported(n2, n1, "snapshot-min-free-disk");
    }
  }
}

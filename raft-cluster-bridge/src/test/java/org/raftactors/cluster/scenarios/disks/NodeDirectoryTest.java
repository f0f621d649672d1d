package org.raftactors.cluster.scenarios.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;
import static org.raftactors.fixtures.FileTrees.copy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.SnapshotResult;
import org.raftactors.cluster.fixtures.RealCluster;

/** All that a node keeps is in the directory that the user has configured. */
@Tag("release")
@Tag("nodes")
class NodeDirectoryTest {

  private static final PartitionId FIRST = new PartitionId(1);

  /**
   * A log whose beginning is soon in snapshots only, and durations that are longer than what
   * Pekko's scheduler takes.
   */
  private static final String SHORT_LOG =
      """
      raft-actors.node.partitions = 1
      raft-actors.starts.report-every = 365d
      raft-actors.partition {
        snapshots-kept = 1
        snapshot-after-time = 365d
        snapshot-timeout = 365d
        fetch-timeout = 365d
        restart-backoff-max = 365d
        log-kept-entries = 1
        log-kept-bytes = 1 KiB
        log-kept-for-followers-bytes = 1 KiB
      }
      """;

  @TempDir Path directory;

  private void fill(RealCluster cluster) {
    cluster.up("n1", SHORT_LOG);
    cluster.awaitReady();
    await()
        .atMost(LONG)
        .until(
            () -> {
              // Release 0.1.0, whose directory a test imitates, had no request ids.
              cluster.putWithoutId("n1", "key", "text");
              SnapshotResult taken = done(cluster.get("n1").node().takeSnapshot(FIRST, LONG));
              assertThat(taken).isInstanceOf(SnapshotResult.Taken.class);
              return cluster.status("n1", FIRST).snapshots().baseIndex() > 0;
            });
    cluster.down("n1");
  }

  @Test
  void node_keepsItsData_inAMovedDirectory() throws Exception {
    try (RealCluster cluster = new RealCluster(directory.resolve("a"), "n1")) {
      fill(cluster);
      assertThat(directory.resolve("a")).isDirectoryContaining("glob:**/n1");
      try (Stream<Path> entries = Files.list(directory.resolve("a"))) {
        assertThat(entries).hasSize(1);
      }
      Files.createDirectories(directory.resolve("b"));
      copy(directory.resolve("a/n1"), directory.resolve("b/n1"));
      try (RealCluster copied = new RealCluster(directory.resolve("b"), cluster.roster)) {
        copied.up("n1", SHORT_LOG);
        copied.awaitReady();
        assertThat(copied.read("n1", "key", ReadLevel.LINEARIZABLE)).isEqualTo("text");
      }
    }
  }

  @Test
  void snapshotsOfVersionOne_areTakenInAndMissingOnesAreNamed() throws Exception {
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      fill(cluster);
      Path inside = directory.resolve("n1/snapshots");
      Path beside = directory.resolve("n1-snapshots");
      Files.move(inside, beside);
      cluster.up("n1", SHORT_LOG);
      cluster.awaitReady();
      assertThat(cluster.read("n1", "key", ReadLevel.LINEARIZABLE)).isEqualTo("text");
      assertThat(beside).doesNotExist();
      cluster.down("n1");

      Files.move(inside, directory.resolve("lost"));
      cluster.up("n1", SHORT_LOG);
      await()
          .atMost(LONG)
          .untilAsserted(
              () -> {
                List<String> problems = done(cluster.get("n1").node().health()).problems();
                assertThat(problems).singleElement().asString().contains(inside.toString());
              });
    }
  }
}

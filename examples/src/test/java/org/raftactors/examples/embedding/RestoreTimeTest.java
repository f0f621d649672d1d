package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.internal.operations.archive.ArchiveWatch;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.state.StateStore;

/**
 * Prints how long a restore to a point in time takes, beside the restore of a backup of the same
 * state. The archive is younger than {@code base-every}, so the restore replays every write. Each
 * time ends when one node with 16 partitions serves reads. The test needs six times the data in
 * {@code java.io.tmpdir}, and runs only on request: {@code -Drestore.mebibytes=4096}.
 */
@EnabledIfSystemProperty(named = "restore.mebibytes", matches = "[1-9]\\d*")
class RestoreTimeTest {
  private static final Duration PATIENCE = Duration.ofHours(1);
  private static final int KEYS_READ = 200;

  @SuppressWarnings("NullAway.Init") // JUnit sets it.
  @TempDir
  Path directory;

  private final RandomValues values = new RandomValues(Long.getLong("restore.mebibytes", 0) << 20);

  @Test
  void restoredPoint_hasTheLastWrites_whenTheStateIsLarge() throws Exception {
    Path archive = Files.createDirectory(directory.resolve("archive"));
    Path backup = directory.resolve("backup");
    Path point = directory.resolve("point");
    fill(archive, backup);
    double ofBackup = secondsToServe(backup);

    long began = System.nanoTime();
    try (StateStore temporary = StateStore.temporary(directory)) {
      List<String> command =
          List.of(
              "log-archive",
              "restore",
              "--at",
              "latest",
              "--from",
              archive.toString(),
              "--out",
              point.toString());
      AdminTool tool =
          new AdminTool("admin", "NODES", "")
              .withApplications(RandomValues.application(temporary), List.of());
      assertThat(tool.run(command, System.out, System.err)).isZero();
    }
    double replay = secondsSince(began);
    double ofPoint = replay + secondsToServe(point);
    System.out.printf(
        "The backup took %.0f s. The point took %.0f s, of which %.0f s made its file: %.2f times"
            + " as long.%n",
        ofBackup, ofPoint, replay, ofPoint / ofBackup);
  }

  private void fill(Path archive, Path backup) throws IOException {
    try (TestCluster cluster = start("raft-actors.log-archive.directory = \"" + archive + "\"")) {
      NodeId node = cluster.nodes().get(0);
      long began = System.nanoTime();
      cluster.await(values.write(cluster, node, 0, new AtomicLong()));
      Instant filled = Instant.now();
      double writing = secondsSince(began);
      ArchiveWatch watch = ArchiveWatch.get(cluster.system(node));
      await()
          .atMost(PATIENCE)
          .until(() -> watch.newestPoint().filter(filled::isBefore).isPresent());
      System.out.printf(
          "The writes took %.0f s, and the archive had them all after %.0f s.%n",
          writing, secondsSince(began));
      try (InputStream stream = cluster.node(node).backup(PATIENCE)) {
        assertThat(BackupFile.write(stream, backup).label().id()).isNotEmpty();
      }
    }
  }

  private double secondsToServe(Path file) throws IOException {
    try (TestCluster cluster = start("")) {
      NodeId node = cluster.nodes().get(0);
      cluster.wipe(node);
      long began = System.nanoTime();
      Restore.restore(file, cluster.directory(node));
      cluster.start(node);
      var client = cluster.client(node, RandomValues.application(cluster.system(node)));
      for (int i = 0; i < KEYS_READ; i++) {
        String key = values.keyFromTheEnd(i);
        var read =
            await()
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(
                    () -> cluster.await(client.read(key, ReadLevel.LINEARIZABLE)),
                    ReadResult.Answered.class::isInstance);
        assertThat(read.resultOrThrow()).as(key).isEqualTo("true");
      }
      return secondsSince(began);
    } finally {
      Files.delete(file);
    }
  }

  private static TestCluster start(String settings) {
    return TestCluster.builderPerSystem(RandomValues::application)
        .nodes(1)
        .settings("raft-actors.node.partitions = 16\n" + settings)
        .timeout(PATIENCE)
        .start();
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}

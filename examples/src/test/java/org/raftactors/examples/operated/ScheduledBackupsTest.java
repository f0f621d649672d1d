package org.raftactors.examples.operated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.operated.Systems.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.embedding.Counters;
import org.raftactors.internal.commands.backup.BackupArchive;
import org.raftactors.internal.commands.backup.BackupName;
import org.raftactors.internal.support.monitoring.Monitor;

/** Three nodes with the same settings for periodic backups. */
@Tag("release")
@Tag("nodes")
class ScheduledBackupsTest {

  @TempDir private Path directory = Path.of("");

  @Test
  void nodes_leaveTheBackupToOneOfThem() throws Exception {
    try (TestCluster cluster = start(directory, "1d")) {
      await().until(() -> !list(directory).isEmpty());
      await().until(() -> overdue(cluster).stream().allMatch(Duration::isZero));

      // A second backup is possible if the leader of the system partition changes meanwhile.
      assertThat(list(directory)).hasSizeLessThan(cluster.nodes().size());
    }
  }

  @Test
  void backups_goOn_afterAMissingDirectoryAndALostNode() throws Exception {
    Path share = directory.resolve("share");
    try (TestCluster cluster = start(share, "1s")) {
      await().until(() -> overdue(cluster).stream().allMatch(late -> late.toSeconds() >= 2));
      await().until(() -> failures(cluster).size() == cluster.nodes().size());
      assertThat(failures(cluster)).allMatch(text -> text.contains("there is no such directory"));
      Files.createDirectory(share);
      await().until(() -> !list(share).isEmpty());
      await().until(() -> failures(cluster).isEmpty());

      NodeId inCharge =
          await()
              .until(
                  () -> cluster.nodes().stream().filter(node -> leads(cluster, node)).toList(),
                  leaders -> !leaders.isEmpty())
              .get(0);
      cluster.kill(inCharge);
      Instant killed = Instant.now();

      await().until(() -> list(share).stream().anyMatch(name -> name.time().isAfter(killed)));
    }
    await()
        .until(
            () ->
                Thread.getAllStackTraces().keySet().stream()
                    .noneMatch(thread -> thread.getName().equals("raft-periodic-backups")));
  }

  private static TestCluster start(Path location, String every) {
    return TestCluster.builder(RaftApplication.of(Counters.CODECS, partition -> new Counters()))
        .settings(
            "raft-actors.periodic-backups { directory = \"%s\", every = %s }"
                .formatted(location, every))
        .start();
  }

  private static boolean leads(TestCluster cluster, NodeId node) {
    return Monitor.get(cluster.system(node)).leads(new PartitionId(0));
  }

  private static List<String> failures(TestCluster cluster) {
    var explanation = cluster.node(cluster.nodes().get(0)).cluster().explain();
    return explanation.toCompletableFuture().join().findings().stream()
        .filter(finding -> finding.code().equals("backups-fail"))
        .map(Finding::text)
        .toList();
  }

  private static List<Duration> overdue(TestCluster cluster) {
    return cluster.nodes().stream()
        .map(node -> Monitor.get(cluster.system(node)).backupOverdue().orElseThrow())
        .toList();
  }

  private static List<BackupName> list(Path location) throws IOException {
    return BackupArchive.list(BackupStore.inDirectory(location));
  }
}

package org.raftactors.cluster.scenarios.losses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Standby;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.fixtures.KeptRegisters;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.operations.recovery.ClusterRecovery;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.internal.commands.backup.BackupArchive;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.support.format.FormatLevel;

/** Request ids and tickets in a cluster that was promoted from a standby's backup, or recovered. */
@Tag("release")
@Tag("nodes")
class ExactlyOnceDisastersTest {
  private static final String KEY = "key";
  private static final List<String> REQUESTS = List.of("in a snapshot", "in the log");

  @TempDir private Path directory;

  private static <T> T committed(CompletionStage<ProposalResult<T>> stage) {
    ProposalResult<T> result = done(stage);
    assertThat(result).isInstanceOf(ProposalResult.Committed.class);
    return ((ProposalResult.Committed<T>) result).result();
  }

  private static void write(RealCluster cluster, String text) {
    committed(
        cluster
            .get("n1")
            .client()
            .proposeOnce(KEY, KEY + "=" + text, RequestId.of(text, ""), LONG));
  }

  private static void assertRemembers(
      RealCluster cluster, Path store, List<String> requests, Ticket ticket) throws IOException {
    var withStorage = new KeptRegisters().application();
    RaftNode node = cluster.up("n1", withStorage).node();
    cluster.awaitReady();
    await().atMost(LONG).until(() -> node.cluster().level() >= FormatLevel.BASE);
    write(cluster, "later");
    requests.forEach(each -> write(cluster, each));
    assertThat(cluster.read("n1", KEY, ReadLevel.LINEARIZABLE)).isEqualTo("later");
    committed(cluster.get("n1").client().commit(ticket, LONG));
    assertThat(cluster.read("n1", KEY, ReadLevel.LINEARIZABLE)).isEqualTo("prepared");

    // With an empty table, the storage would get the first request again.
    cluster.down("n1");
    deleteSnapshotsWithTheTicket(store);
    RaftNode again = cluster.up("n1", withStorage).node();
    await()
        .atMost(LONG)
        .ignoreExceptions()
        .until(
            () ->
                done(again.partitions()).stream()
                    .anyMatch(each -> each.detail().contains("its state is lost")));
  }

  private static void deleteSnapshotsWithTheTicket(Path store) throws IOException {
    try (Stream<Path> files = Files.walk(new NodeDirectory(store).snapshots())) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains("prepared")) {
          Files.delete(file);
        }
      }
    }
  }

  @Test
  void idsAndTickets_outliveTheirCluster() throws Exception {
    Path backup = directory.resolve("b.backup");
    Ticket ticket;
    try (RealCluster old = new RealCluster(directory, "n1", "n2")) {
      old.up("n1");
      old.up("n2");
      old.awaitReady();
      write(old, REQUESTS.get(0));
      ticket =
          committed(
              old.get("n1").client().prepare(KEY, KEY + "=prepared", Duration.ofHours(1), LONG));
      try (InputStream stream = old.get("n1").node().backup(LONG)) {
        BackupFile.write(stream, backup);
      }
      write(old, REQUESTS.get(1));
      old.down("n2");
      old.down("n1");

      ClusterRecovery survivor = ClusterRecovery.of(directory.resolve("n1"));
      survivor.apply(ClusterRecovery.plan(List.of(survivor.collect()), Set.of()));
      assertRemembers(old, directory.resolve("n1"), REQUESTS, ticket);
    }
    Path elsewhere = directory.resolve("elsewhere");
    BackupStore archive =
        BackupStore.inDirectory(Files.createDirectory(directory.resolve("archive")));
    new BackupArchive(archive, 1, directory).add(() -> Files.newInputStream(backup));
    Standby standby = new Standby(directory.resolve("standby"));
    standby.follow(archive);
    standby.promote(elsewhere.resolve("n1"));
    try (RealCluster restored = new RealCluster(elsewhere, "n1")) {
      assertRemembers(restored, elsewhere.resolve("n1"), REQUESTS.subList(0, 1), ticket);
    }
  }
}

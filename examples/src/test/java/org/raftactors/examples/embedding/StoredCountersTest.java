package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.fixtures.Await.get;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.SnapshotResult;
import org.raftactors.StorageFailure;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.testkit.TestCluster;

/** The state machine with storage of its own of src-docs/without-recording.md, on a node. */
@Tag("release")
@Tag("nodes")
class StoredCountersTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final PartitionId FIRST = new PartitionId(1);

  @TempDir private Path databases = Path.of("");

  private RaftApplication<String, String, Long> application() {
    return RaftApplication.of(Counters.CODECS, new StoredCounters.Factory(databases));
  }

  private long count(RaftNode node) throws Exception {
    ProposalResult<Long> result = get(node.client(application()).propose("a", "a", LONG));
    return ((ProposalResult.Committed<Long>) result).result();
  }

  @Test
  void counters_surviveRestarts_untilTheirPartitionIsRemoved() throws Exception {
    try (TestCluster cluster =
        TestCluster.builder(application())
            .nodes(1)
            .settings("raft-actors.node.partitions = 1")
            .start()) {
      countAndRemove(cluster, cluster.nodes().get(0));
    }
  }

  private void countAndRemove(TestCluster cluster, NodeId id) throws Exception {
    RaftNode node = cluster.node(id);
    assertThat(count(node)).isEqualTo(1);
    assertThat(get(node.takeSnapshot(FIRST, LONG))).isInstanceOf(SnapshotResult.Taken.class);
    assertThat(count(node)).isEqualTo(2);
    cluster.restart(id);
    cluster.awaitReady();
    assertThat(count(cluster.node(id))).as("from the database").isEqualTo(3);
    cluster.stop(id);
    new StoredCounters.Factory(databases).discard(FIRST);
    cluster.start(id);
    cluster.awaitReady();
    node = cluster.node(id);
    assertThat(count(node)).as("from the snapshot and the log").isEqualTo(4);

    var partitions = node.cluster().partitions();
    PartitionChange made =
        await()
            .atMost(LONG)
            .until(() -> get(partitions.create("tenant")), PartitionChange.Done.class::isInstance);
    PartitionId tenant = ((PartitionChange.Done) made).partition();
    get(node.client(application()).forPartition(tenant).propose("a", "a", LONG));
    Path file = databases.resolve(tenant + ".db");
    assertThat(file).exists();
    get(partitions.remove("tenant"));
    await().atMost(LONG).until(() -> Files.notExists(file));
  }

  @Test
  void storageFailure_isThrown_whenACommitFails() throws SQLException {
    Path file = databases.resolve("failing.db");
    try (Connection database = DriverManager.getConnection("jdbc:sqlite:" + file);
        Statement setup = database.createStatement()) {
      // Only the commit checks a deferred constraint.
      setup.execute("PRAGMA foreign_keys = on");
      setup.execute("CREATE TABLE allowed (applied INTEGER PRIMARY KEY)");
      setup.execute(
          "CREATE TABLE progress (applied REFERENCES allowed DEFERRABLE INITIALLY DEFERRED)");
      setup.execute("INSERT INTO progress VALUES (NULL)");
      database.setAutoCommit(false);

      assertThatThrownBy(() -> new StoredCounters(file, database).endBatch(1))
          .isInstanceOf(StorageFailure.class)
          .hasMessage("cannot commit to " + file);
    }
  }

  @Test
  void storageFailure_isThrown_whenAStatementFindsNoRoom() throws SQLException {
    Path file = databases.resolve("full.db");
    try (Connection database = DriverManager.getConnection("jdbc:sqlite:" + file);
        Statement setup = database.createStatement()) {
      setup.execute("CREATE TABLE progress AS SELECT 0 AS applied");
      setup.execute(
          "CREATE TRIGGER grow AFTER UPDATE ON progress BEGIN INSERT INTO progress VALUES"
              + " (zeroblob(100000)); END");
      setup.execute("PRAGMA max_page_count = 4");
      database.setAutoCommit(false);

      assertThatThrownBy(() -> new StoredCounters(file, database).endBatch(1))
          .isInstanceOf(StorageFailure.class)
          .cause()
          .hasMessageContaining("SQLITE_FULL");
    }
  }

  @Test
  void storageFailure_isThrown_whenTheDatabaseCannotBeOpened() {
    assertThatThrownBy(() -> new StoredCounters.Factory(databases.resolve("missing")).create(FIRST))
        .isInstanceOf(StorageFailure.class);
  }
}

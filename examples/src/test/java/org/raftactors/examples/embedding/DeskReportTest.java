package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.fixtures.Await.get;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftLeaders;
import org.raftactors.cluster.RaftNode;
import org.raftactors.testkit.internal.ports.FreePorts;
import org.sqlite.SQLiteDataSource;

/** The projection of src-docs/feeds.md, on SQLite. */
@Tag("release")
@Tag("nodes")
class DeskReportTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final RaftApplication<Tickets.Take, Tickets.Last, Long> APPLICATION =
      RaftApplication.of(Tickets.CODECS, partition -> new Tickets());

  @TempDir private Path directory = Path.of("");
  private final SQLiteDataSource database = new SQLiteDataSource();

  @Test
  void report_countsEachTicketOnce_despiteRivalsCompactionAndForeignTokens() throws Exception {
    database.setUrl("jdbc:sqlite:" + directory.resolve("report.db") + "?busy_timeout=60000");
    execute("CREATE TABLE report AS SELECT 'meat' AS desk, 0 AS taken");
    execute("CREATE TABLE offsets (projection VARCHAR(100) PRIMARY KEY, progress TEXT NOT NULL)");
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "tickets", configuration());
    try {
      RaftNode node = RaftNode.get(system);
      var client = node.client(APPLICATION);
      DeskReport report = new DeskReport(node, APPLICATION, database, "meat");
      RaftLeaders.Registration first = report.runAtLeader("first");
      RaftLeaders.Registration rival = report.runAtLeader("rival");
      get(node.start(APPLICATION));
      for (int i = 0; i < 10; i++) {
        take(client, "cheese");
        assertCounted(take(client, "meat"));
      }
      get(first.stop());
      get(rival.stop());

      var missed = take(client, "meat");
      await()
          .atMost(LONG)
          .until(
              () -> {
                take(client, "meat");
                get(node.takeSnapshot(missed.token().partition(), LONG));
                return get(node.partitions()).get(0).snapshots().baseIndex()
                    > missed.token().index();
              });
      RaftLeaders.Registration late = report.runAtLeader("first");
      assertCounted(take(client, "meat"));
      get(late.stop());

      execute("UPDATE offsets SET progress = 'v1 1 1.1.99.1'");
      execute("UPDATE report SET taken = 1000");
      report.runAtLeader("first");
      assertCounted(take(client, "meat"));
    } finally {
      system.terminate();
      get(system.getWhenTerminated());
    }
  }

  private static ProposalResult.Committed<Long> take(
      RaftClient<Tickets.Take, Tickets.Last, Long> client, String desk) throws Exception {
    return (ProposalResult.Committed<Long>) get(client.propose(desk, new Tickets.Take(desk), LONG));
  }

  private void assertCounted(ProposalResult.Committed<Long> last) throws SQLException {
    await()
        .atMost(LONG)
        .until(
            () -> select("SELECT COALESCE(MAX(progress), '') FROM offsets"),
            offset -> offset.contains(".") && indexIn(offset) >= last.token().index());
    assertThat(select("SELECT taken FROM report")).isEqualTo(last.result().toString());
  }

  private static long indexIn(String offset) {
    return Long.parseLong(offset.substring(offset.lastIndexOf('.') + 1));
  }

  private String select(String sql) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      assertThat(rows.next()).isTrue();
      return rows.getString(1);
    }
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private Config configuration() {
    int port = FreePorts.one();
    return ConfigFactory.parseString(
            """
            pekko.remote.artery.canonical.port = %d
            raft-actors.node { initial-nodes = ["n1@127.0.0.1:%d"], partitions = 1 }
            raft-actors.partition { log-kept-entries = 1, log-kept-bytes = 1 }
            raft-actors.partition.log-kept-for-readers-bytes = 1
            raft-actors.persistence.rocksdb.store.directory = "%s"
            """
                .formatted(port, port, directory.resolve("node")))
        .withFallback(ConfigFactory.parseResources("tickets.conf"))
        .withFallback(ConfigFactory.defaultReference())
        .resolve();
  }
}

package org.raftactors.examples.warehouse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.warehouse.Protocol.Cancel;
import org.raftactors.examples.warehouse.Protocol.Command;
import org.raftactors.examples.warehouse.Protocol.Forget;
import org.raftactors.examples.warehouse.Protocol.Line;
import org.raftactors.examples.warehouse.Protocol.Place;
import org.raftactors.examples.warehouse.Protocol.Query;
import org.raftactors.examples.warehouse.Protocol.Receive;
import org.raftactors.examples.warehouse.Protocol.Result;
import org.sqlite.SQLiteDataSource;

/** Runs the warehouse with its read model on a node. */
@Tag("release")
@Tag("nodes")
class OrderTableTest {

  private static final Duration CEILING = Duration.ofSeconds(60);

  private final SQLiteDataSource database = new SQLiteDataSource();

  @Test
  void table_copiesTheOrdersAndFollowsTheirChanges(@TempDir Path folder) throws SQLException {
    database.setUrl(
        "jdbc:sqlite:" + folder.resolve("orders.db") + "?busy_timeout=60000&journal_mode=WAL");
    try (var sql = database.getConnection();
        var cluster = TestCluster.builderPerSystem(Warehouse::application).nodes(1).start()) {
      OrderTable.create(sql);
      NodeId node = cluster.nodes().get(0);
      var client = cluster.client(node, Warehouse.application(cluster.system(node)));
      write(client, "receive", new Receive("bolt", 10));
      write(client, "place", new Place("a", List.of(new Line("bolt", 2))));
      write(client, "place", new Place("b", List.of(new Line("nut", 1))));

      OrderTable.runOn(cluster.node(node), client, database);
      await().atMost(CEILING).untilAsserted(() -> assertOrders("a OPEN", "b SOLD_OUT"));

      write(client, "cancel", new Cancel("a"));
      write(client, "forget", new Forget("b"));
      await().atMost(CEILING).untilAsserted(() -> assertOrders("a CANCELLED"));
    }
  }

  private static void write(
      RaftClient<Command, Query, Result> client, String verb, Command command) {
    var id = RequestId.of(verb, verb + " " + command.key());
    client.proposeOnce(command, id, CEILING).toCompletableFuture().join().resultOrThrow();
  }

  private void assertOrders(String... expected) throws SQLException {
    List<String> orders = new ArrayList<>();
    try (var sql = database.getConnection();
        var select = sql.prepareStatement("SELECT id, status FROM orders ORDER BY id");
        var rows = select.executeQuery()) {
      while (rows.next()) {
        orders.add(rows.getString(1) + " " + rows.getString(2));
      }
    }
    assertThat(orders).containsExactly(expected);
  }
}

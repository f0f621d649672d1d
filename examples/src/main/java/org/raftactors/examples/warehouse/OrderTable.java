package org.raftactors.examples.warehouse;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import javax.sql.DataSource;
import org.raftactors.cluster.KeyedRow;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.examples.warehouse.Protocol.Order;

/** The read model of the warehouse, which is an SQL table with the status of each order. */
public final class OrderTable implements RaftProjection.RowHandler<Connection> {

  /** The name of an order's row. No other row's name begins with it. */
  private static final String ROW = "order";

  private OrderTable() {}

  /** Creates the tables. Call this once for a new database. */
  public static void create(Connection sql) throws SQLException {
    run(sql, "CREATE TABLE orders (id TEXT PRIMARY KEY, status TEXT NOT NULL)");
    run(sql, "CREATE TABLE offsets (projection VARCHAR(100) PRIMARY KEY, progress TEXT NOT NULL)");
  }

  /** Keeps the table up to date. Call this on every node, and one of them does the work. */
  public static void runOn(RaftNode node, RaftClient<?, ?, ?> client, DataSource database) {
    var offsets = OffsetStore.jdbc(database, "offsets");
    RaftProjection.ofRows("orders", client, offsets, ROW, new OrderTable()).runOn(node);
  }

  @Override
  public void put(Connection sql, KeyedRow row) throws SQLException {
    run(
        sql,
        "INSERT INTO orders VALUES (?, ?) ON CONFLICT (id) DO UPDATE SET status = excluded.status",
        KeyedRow.storableKey(row.key()),
        row.value(Order.class).status().name());
  }

  @Override
  public void delete(Connection sql, String key, byte[] name) throws SQLException {
    run(sql, "DELETE FROM orders WHERE id = ?", KeyedRow.storableKey(key));
  }

  /** A range is cut to the names with the prefix, so it has the row only if it begins there. */
  @Override
  public void deleteRange(Connection sql, String key, byte[] from, byte[] to) throws SQLException {
    if (Arrays.equals(from, ROW.getBytes(UTF_8))) {
      delete(sql, key, from);
    }
  }

  @Override
  public void clear(Connection sql) throws SQLException {
    run(sql, "DELETE FROM orders");
  }

  private static void run(Connection sql, String text, String... values) throws SQLException {
    try (var statement = sql.prepareStatement(text)) {
      for (int i = 0; i < values.length; i++) {
        statement.setString(i + 1, values[i]);
      }
      statement.execute();
    }
  }
}

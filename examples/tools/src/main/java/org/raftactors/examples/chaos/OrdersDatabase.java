package org.raftactors.examples.chaos;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import org.raftactors.examples.warehouse.OrderTable;
import org.raftactors.examples.warehouse.Protocol.Status;

/** The read model of the warehouse, in an SQLite file that all nodes share. Thread-safe. */
final class OrdersDatabase implements AutoCloseable {

  private final Connection connection;

  OrdersDatabase(Path root) throws IOException {
    try {
      connection = DriverManager.getConnection(url(root));
      OrderTable.create(connection);
    } catch (SQLException e) {
      throw new IOException("the read model cannot be created in " + root, e);
    }
  }

  static String url(Path root) {
    return "jdbc:sqlite:" + root.resolve("orders.db") + "?busy_timeout=60000&journal_mode=WAL";
  }

  boolean shows(String order, Status status) {
    return select(order).get(order) == status;
  }

  Map<String, Status> all() {
    return select("*");
  }

  private synchronized Map<String, Status> select(String pattern) {
    try (var select =
        connection.prepareStatement("SELECT id, status FROM orders WHERE id GLOB ?")) {
      select.setString(1, pattern);
      Map<String, Status> orders = new HashMap<>();
      try (var rows = select.executeQuery()) {
        while (rows.next()) {
          orders.put(rows.getString(1), Status.valueOf(rows.getString(2)));
        }
      }
      return orders;
    } catch (SQLException e) {
      throw new IllegalStateException("the read model cannot be read", e);
    }
  }

  @Override
  public synchronized void close() throws IOException {
    try {
      connection.close();
    } catch (SQLException e) {
      throw new IOException("the read model cannot be closed", e);
    }
  }
}

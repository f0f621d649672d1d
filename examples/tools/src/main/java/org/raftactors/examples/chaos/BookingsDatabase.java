package org.raftactors.examples.chaos;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.h2.tools.Server;

/**
 * The database of the sharded projection, in the runner's memory, and its judge. The table has no
 * unique key, so it shows an event that was projected twice.
 */
final class BookingsDatabase implements AutoCloseable {

  private static final String TABLES =
      """
      CREATE TABLE bookings (account INT, number BIGINT, member_port INT);
      CREATE INDEX ON bookings (account, number);
      CREATE TABLE "pekko_projection_offset_store" ("projection_name" VARCHAR, "projection_key" VARCHAR,
        "current_offset" VARCHAR, "manifest" VARCHAR, "mergeable" BOOLEAN, "last_updated" BIGINT,
        PRIMARY KEY ("projection_name", "projection_key"));
      CREATE TABLE "pekko_projection_management" ("projection_name" VARCHAR, "projection_key" VARCHAR,
        "paused" BOOLEAN, "last_updated" BIGINT)
      """;

  private final String name = "mem:" + UUID.randomUUID();
  private final Connection connection;
  private final Server server;

  BookingsDatabase() throws IOException {
    System.setProperty("h2.bindAddress", "127.0.0.1");
    try {
      connection = DriverManager.getConnection("jdbc:h2:" + name);
      try (Statement statement = connection.createStatement()) {
        statement.execute(TABLES);
      }
      server = Server.createTcpServer("-tcpPort", "0", "-tcpDaemon").start();
    } catch (SQLException e) {
      throw new IOException("the database of the projection cannot be started", e);
    }
  }

  String url() {
    return "jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/" + name;
  }

  /** Names the events that were projected more than once. */
  List<String> doubled() {
    return select(
        "SELECT CONCAT('event ', number, ' of account ', account) FROM bookings"
            + " GROUP BY account, number HAVING COUNT(*) > 1 LIMIT 1000");
  }

  /** Names the accounts that lack an acknowledged event which they cannot have deleted. */
  List<String> incomplete(Accounts accounts) {
    return IntStream.range(0, accounts.size())
        .filter(i -> lacksAny(i, accounts.deletable(i), accounts.history(i).events()))
        .limit(10)
        .mapToObj(i -> "account " + i)
        .toList();
  }

  private boolean lacksAny(int account, long after, long last) {
    String count =
        "SELECT COUNT(DISTINCT number) FROM bookings WHERE account = %s AND number > %s AND number <= %s"
            .formatted(account, after, last);
    return Long.parseLong(select(count).get(0)) < last - after;
  }

  /** Tells whether the member at a place has projected any event. */
  boolean hasRowsOf(Place member) {
    return !select("SELECT 1 FROM bookings WHERE member_port = " + member.port() + " LIMIT 1")
        .isEmpty();
  }

  private List<String> select(String query) {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      List<String> values = new ArrayList<>();
      while (rows.next()) {
        values.add(rows.getString(1));
      }
      return values;
    } catch (SQLException e) {
      throw new IllegalStateException("the database of the projection cannot be read", e);
    }
  }

  @Override
  public void close() throws IOException {
    server.stop();
    try {
      connection.close();
    } catch (SQLException e) {
      throw new IOException("the database of the projection cannot be closed", e);
    }
  }
}

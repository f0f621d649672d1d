package org.raftactors.examples.shop;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.jdbc.JdbcSession;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;

/**
 * Counts the pieces that all carts have sold. Each process projects all events into an embedded
 * database of its own. The counts and the offset change in one transaction, so a restarted process
 * counts each sale exactly once.
 */
final class Sales {

  private static final String CREATE =
      "CREATE TABLE IF NOT EXISTS sales (item VARCHAR(64) PRIMARY KEY, pieces BIGINT NOT NULL)";
  private static final String ADD =
      """
      MERGE INTO sales USING (VALUES (?, CAST(? AS BIGINT))) AS sold (item, pieces)
      ON sales.item = sold.item
      WHEN MATCHED THEN UPDATE SET pieces = sales.pieces + sold.pieces
      WHEN NOT MATCHED THEN INSERT VALUES (sold.item, sold.pieces)\
      """;

  /** One transaction. */
  private record Session(Connection connection) implements JdbcSession {
    @Override
    public <T> T withConnection(Function<Connection, T> work) throws Exception {
      return work.apply(connection);
    }

    @Override
    public void commit() throws SQLException {
      connection.commit();
    }

    @Override
    public void rollback() throws SQLException {
      connection.rollback();
    }

    @Override
    public void close() throws SQLException {
      connection.close();
    }
  }

  private final String url;

  Sales(String url) {
    this.url = url;
  }

  /** Creates the tables if they are missing, and starts the projection. */
  void start(ActorSystem<?> system) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(CREATE);
    }
    JdbcProjection.createTablesIfNotExists(this::open, system).toCompletableFuture().join();

    String readJournal = system.settings().config().getString("shop.read-journal");
    int lastSlice = Persistence.get(system).numberOfSlices() - 1;
    var projection =
        JdbcProjection.exactlyOnce(
            ProjectionId.of("sales", "all"),
            EventSourcedProvider.<Cart.Event>eventsBySlices(
                system, readJournal, Cart.TYPE.name(), 0, lastSlice),
            this::open,
            () -> JdbcHandler.fromFunction(Sales::count),
            system);
    system.systemActorOf(ProjectionBehavior.create(projection), "sales", Props.empty());
  }

  private static void count(Session session, EventEnvelope<Cart.Event> envelope) {
    if (envelope.event() instanceof Cart.CheckedOut sale) {
      try (PreparedStatement add = session.connection().prepareStatement(ADD)) {
        for (Map.Entry<String, Long> sold : sale.items().pieces().entrySet()) {
          add.setString(1, sold.getKey());
          add.setLong(2, sold.getValue());
          add.executeUpdate();
        }
      } catch (SQLException e) {
        throw new IllegalStateException("the sale cannot be counted", e);
      }
    }
  }

  /** Reads the counts, which lag a little after the carts. */
  Map<String, Long> read() throws SQLException {
    Map<String, Long> pieces = new TreeMap<>();
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT item, pieces FROM sales")) {
      while (rows.next()) {
        pieces.put(rows.getString(1), rows.getLong(2));
      }
    }
    return pieces;
  }

  private Session open() {
    try {
      Connection connection = DriverManager.getConnection(url);
      connection.setAutoCommit(false);
      return new Session(connection);
    } catch (SQLException e) {
      throw new IllegalStateException("the database " + url + " cannot be opened", e);
    }
  }
}

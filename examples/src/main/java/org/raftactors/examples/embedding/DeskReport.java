package org.raftactors.examples.embedding;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.RestartSettings;
import org.apache.pekko.stream.javadsl.RestartSource;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.raftactors.Committed;
import org.raftactors.ForeignTokenException;
import org.raftactors.LeaderWork;
import org.raftactors.LogCompactedException;
import org.raftactors.RaftStreams;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.Token;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftLeaders;
import org.raftactors.cluster.RaftNode;

/**
 * An exactly-once projection: counts the tickets of one desk in an SQL database. The count and the
 * token change in one transaction, and only if the stored token is still the expected one. So
 * neither a crash nor a second runner counts a ticket twice.
 */
public final class DeskReport {
  private static final RestartSettings BACKOFF =
      RestartSettings.create(Duration.ofMillis(100), Duration.ofSeconds(10), 0.2);

  private final RaftNode node;
  private final RaftStreams<Tickets.Take> streams;
  private final RaftClient<Tickets.Take, Tickets.Last, Long> client;
  private final DataSource database;
  private final String desk;

  /**
   * A projection that does not run yet.
   *
   * @param node any node of the cluster
   * @param application the one that the node was started with
   * @param database has the tables {@code report(desk, taken)} and {@code progress(desk, token)},
   *     each with a row for the desk; the token is the empty text at first
   * @param desk name of the desk
   */
  public DeskReport(
      RaftNode node,
      RaftApplication<Tickets.Take, Tickets.Last, Long> application,
      DataSource database,
      String desk) {
    this.node = node;
    this.streams = node.streams(application);
    this.client = node.client(application);
    this.database = database;
    this.desk = desk;
  }

  /**
   * Runs the projection while this node leads the desk's partition.
   *
   * @param name of the work, unique on this node
   * @return a handle to stop it
   */
  public RaftLeaders.Registration runAtLeader(String name) {
    // #leader-work
    LeaderWork work =
        leadership ->
            Behaviors.setup(
                context -> {
                  if (!leadership.partition().equals(node.partitionFor(desk))) {
                    return Behaviors.stopped();
                  }
                  // The stream ends with the actor whose materializer runs it.
                  projection().to(Sink.ignore()).run(Materializer.createMaterializer(context));
                  return Behaviors.empty();
                });
    return node.leaders().run(name, work);
    // #leader-work
  }

  /** {@return the stored tokens; after any failure it goes on from the one in the database} */
  public Source<String, NotUsed> projection() {
    // #restart
    Source<String, NotUsed> stored = Source.lazySingle(this::storedToken);
    Source<String, NotUsed> rebuilt = stored.flatMapConcat(this::rebuild);
    return RestartSource.withBackoff(
            BACKOFF,
            () ->
                stored
                    .flatMapConcat(token -> token.isEmpty() ? rebuild(token) : follow(token))
                    .recoverWithRetries(1, LogCompactedException.class, () -> rebuilt)
                    .recoverWithRetries(1, ForeignTokenException.class, () -> rebuilt))
        .async(ActorAttributes.IODispatcher().dispatcher()); // JDBC blocks
    // #restart
  }

  // #projection
  private Source<String, NotUsed> follow(String stored) {
    return streams
        .after(Token.parse(stored))
        .groupedWithin(500, Duration.ofMillis(50))
        .scan(stored, this::count);
  }

  private String count(String stored, List<Committed<Tickets.Take>> entries) throws SQLException {
    long taken =
        entries.stream()
            .flatMap(entry -> entry.commands().stream())
            .filter(take -> take.desk().equals(desk))
            .count();
    Token last = entries.get(entries.size() - 1).token();
    return store(stored, last, "UPDATE report SET taken = taken + ? WHERE desk = ?", taken);
  }

  private String store(String expected, Token token, String sql, long value) throws SQLException {
    try (Connection connection = database.getConnection()) {
      connection.setAutoCommit(false);
      try {
        String move = "UPDATE progress SET token = ? WHERE desk = ? AND token = ?";
        if (update(connection, move, token.asText(), desk, expected) != 1) {
          throw new SQLException("another runner has moved the report past " + expected);
        }
        update(connection, sql, value, desk);
        connection.commit();
        return token.asText();
      } catch (SQLException e) {
        connection.rollback();
        throw e;
      }
    }
  }

  // #projection

  // #rebuild
  private Source<String, NotUsed> rebuild(String stored) {
    return Source.completionStage(client.read(desk, new Tickets.Last(desk), ReadLevel.LINEARIZABLE))
        .map(
            read -> {
              if (read instanceof ReadResult.Answered<Long> state) {
                String sql = "UPDATE report SET taken = ? WHERE desk = ?";
                return store(stored, state.token(), sql, state.result());
              }
              throw new IllegalStateException("cannot read the state: " + read);
            })
        .flatMapConcat(this::follow);
  }

  // #rebuild

  private String storedToken() throws SQLException {
    try (Connection connection = database.getConnection();
        PreparedStatement select =
            connection.prepareStatement("SELECT token FROM progress WHERE desk = ?")) {
      select.setString(1, desk);
      try (ResultSet rows = select.executeQuery()) {
        if (!rows.next()) {
          throw new SQLException("table progress has no row for desk " + desk);
        }
        return rows.getString(1);
      }
    }
  }

  private static int update(Connection connection, String sql, Object... values)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      return statement.executeUpdate();
    }
  }
}

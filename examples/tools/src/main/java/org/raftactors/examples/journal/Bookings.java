package org.raftactors.examples.journal;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.ShardedDaemonProcessSettings;
import org.apache.pekko.cluster.sharding.typed.javadsl.ShardedDaemonProcess;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.projection.Projection;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.jdbc.JdbcSession;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;
import org.h2.jdbcx.JdbcConnectionPool;
import org.raftactors.journal.RaftPersistence;

/**
 * An exactly-once projection that adds a row for each event to the runner's database. Its instances
 * are sharded over the members without a disk.
 */
final class Bookings {

  private static final int INSTANCES = 4;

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

  private Bookings() {}

  static void start(ActorSystem<?> system, String url) {
    DataSource database = JdbcConnectionPool.create(url, "", "");
    ShardedDaemonProcess.get(system)
        .init(
            ProjectionBehavior.Command.class,
            "bookings",
            INSTANCES,
            instance -> ProjectionBehavior.create(projection(system, database, instance)),
            ShardedDaemonProcessSettings.create(system).withRole("projections"),
            Optional.of(ProjectionBehavior.stopMessage()));
  }

  private static Projection<EventEnvelope<Account.Booked>> projection(
      ActorSystem<?> system, DataSource database, int instance) {
    String journal = RaftPersistence.READ_JOURNAL;
    var slices = EventSourcedProvider.sliceRanges(system, journal, INSTANCES).get(instance);
    int member = system.address().getPort().orElseThrow();
    return JdbcProjection.exactlyOnce(
        ProjectionId.of("bookings", slices.first() + "-" + slices.second()),
        EventSourcedProvider.<Account.Booked>eventsBySlices(
            system, journal, Account.TYPE.name(), slices.first(), slices.second()),
        () -> open(database),
        () ->
            JdbcHandler.fromFunction(
                (Session session, EventEnvelope<Account.Booked> event) ->
                    insert(session, event, member)),
        system);
  }

  private static void insert(Session session, EventEnvelope<Account.Booked> event, int member) {
    try (PreparedStatement insert =
        session.connection().prepareStatement("INSERT INTO bookings VALUES (?, ?, ?)")) {
      insert.setString(1, event.persistenceId().substring(Account.TYPE.name().length() + 2));
      insert.setLong(2, event.sequenceNr());
      insert.setInt(3, member);
      insert.executeUpdate();
    } catch (SQLException e) {
      throw new IllegalStateException("the booking cannot be stored", e);
    }
  }

  private static Session open(DataSource database) {
    try {
      Connection connection = database.getConnection();
      connection.setAutoCommit(false);
      return new Session(connection);
    } catch (SQLException e) {
      throw new IllegalStateException("the runner's database cannot be opened", e);
    }
  }
}

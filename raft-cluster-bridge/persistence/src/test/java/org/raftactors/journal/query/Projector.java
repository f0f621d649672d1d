package org.raftactors.journal.query;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.projection.HandlerRecoveryStrategy;
import org.apache.pekko.projection.Projection;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.StatusObserver;
import org.apache.pekko.projection.eventsourced.EventEnvelope;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.jdbc.JdbcSession;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;
import org.raftactors.journal.RaftPersistence;
import org.raftactors.journal.testing.JournalNodes;
import scala.runtime.BoxedUnit;

/**
 * The projections of one process, which write each event and its offset in one transaction. The
 * table has no unique key, so it would show an event that is projected twice.
 */
final class Projector implements AutoCloseable {

  static final String SETTINGS =
      """
      pekko.projection.restart-backoff { min-backoff = 500ms, max-backoff = 1s }
      pekko.projection.jdbc {
        dialect = postgres-dialect
        blocking-jdbc-dispatcher.thread-pool-executor.fixed-pool-size = 3
      }
      """;
  static final String TABLE =
      "CREATE TABLE projected (place SERIAL, projection TEXT, id TEXT, number BIGINT, item TEXT)";

  private final ActorSystem<?> system;
  private final HikariDataSource pool = new HikariDataSource();
  private final List<String> failures = new CopyOnWriteArrayList<>();

  Projector(ActorSystem<?> system, String url) {
    this.system = system;
    pool.setJdbcUrl(url);
    pool.setAutoCommit(false);
    pool.setMaximumPoolSize(3);
  }

  void createOffsetTables() {
    JournalNodes.await(JdbcProjection.createTablesIfNotExists(this::open, system));
  }

  void byTag(String name) {
    var source =
        EventSourcedProvider.<String>eventsByTag(system, RaftPersistence.READ_JOURNAL, Carts.TAG);
    JdbcHandler<EventEnvelope<String>, Session> handler =
        JdbcHandler.fromFunction(
            (Session session, EventEnvelope<String> e) -> {
              session.insert(name, e.persistenceId(), e.sequenceNr(), e.event());
            });
    var id = ProjectionId.of(name, Carts.TAG);
    spawn(JdbcProjection.exactlyOnce(id, source, this::open, () -> handler, system));
  }

  void bySlices(String name, int from, int to) {
    var source =
        EventSourcedProvider.<String>eventsBySlices(
            system, RaftPersistence.READ_JOURNAL, "Cart", from, to);
    JdbcHandler<org.apache.pekko.persistence.query.typed.EventEnvelope<String>, Session> handler =
        JdbcHandler.fromFunction(
            (session, e) -> {
              session.insert(name, e.persistenceId(), e.sequenceNr(), e.event());
            });
    var id = ProjectionId.of(name, from + "-" + to);
    spawn(JdbcProjection.exactlyOnce(id, source, this::open, () -> handler, system));
  }

  /** Does the same through the API for Scala, of both the projection and the read journal. */
  void bySlicesInScala(String name, int from, int to) {
    spawn(
        org.apache.pekko.projection.jdbc.scaladsl.JdbcProjection.exactlyOnce(
            ProjectionId.of(name, from + "-" + to),
            org.apache.pekko.projection.eventsourced.scaladsl.EventSourcedProvider
                .<String>eventsBySlices(system, RaftPersistence.READ_JOURNAL, "Cart", from, to),
            this::open,
            () ->
                org.apache.pekko.projection.jdbc.scaladsl.JdbcHandler.apply(
                    (Session session,
                        org.apache.pekko.persistence.query.typed.EventEnvelope<String> e) -> {
                      session.insert(name, e.persistenceId(), e.sequenceNr(), e.event());
                      return BoxedUnit.UNIT;
                    }),
            system));
  }

  /** Gives the causes for which a projection has failed. Pekko would hide them by a restart. */
  List<String> failures() {
    return List.copyOf(failures);
  }

  /** Ends the open transactions, as the death of the process would. */
  @Override
  public void close() {
    pool.close();
  }

  private <E> void spawn(Projection<E> projection) {
    var observed = projection.withStatusObserver(new Failures<>());
    system.systemActorOf(
        ProjectionBehavior.create(observed), projection.projectionId().id(), Props.empty());
  }

  private Session open() {
    try {
      return new Session(pool.getConnection());
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private final class Failures<E> extends StatusObserver<E> {
    @Override
    public void failed(ProjectionId id, Throwable cause) {
      failures.add(id + ": " + cause);
    }

    @Override
    public void started(ProjectionId id) {}

    @Override
    public void stopped(ProjectionId id) {}

    @Override
    public void beforeProcess(ProjectionId id, E envelope) {}

    @Override
    public void afterProcess(ProjectionId id, E envelope) {}

    @Override
    public void offsetProgress(ProjectionId id, E envelope) {}

    @Override
    public void error(ProjectionId id, E envelope, Throwable cause, HandlerRecoveryStrategy then) {}
  }

  private record Session(Connection connection) implements JdbcSession {

    void insert(String projection, String id, long number, String item) {
      try (PreparedStatement insert =
          connection.prepareStatement("INSERT INTO projected VALUES (DEFAULT, ?, ?, ?, ?)")) {
        insert.setString(1, projection);
        insert.setString(2, id);
        insert.setLong(3, number);
        insert.setString(4, item);
        insert.executeUpdate();
      } catch (SQLException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public <R> R withConnection(Function<Connection, R> work) throws Exception {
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
}

package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.KeyedRow;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftProjection;

/** One run of a projection that copies rows into a table of PostgreSQL, as the manual does. */
final class Copies implements OffsetStore<Connection>, RaftProjection.RowHandler<Connection> {

  static final String TABLES =
      """
      CREATE TABLE copies (projection TEXT, account TEXT, name BYTEA, cents BIGINT NOT NULL,
        PRIMARY KEY (projection, account, name));
      CREATE TABLE offsets (projection VARCHAR(100) PRIMARY KEY, progress TEXT NOT NULL);
      """;

  private static final String UPSERT =
      "INSERT INTO copies VALUES (?, ?, ?, ?) ON CONFLICT (projection, account, name)"
          + " DO UPDATE SET cents = EXCLUDED.cents";

  private static final Duration HOLD = Duration.ofMinutes(2);

  private final OffsetStore<Connection> offsets;
  private final String name;
  private final String prefix;
  private final long wanted;

  private final CompletableFuture<Long> committed = new CompletableFuture<>();
  private long rows;
  private long uncommitted;
  private boolean isCopied;

  /** Prepares a run that ends after so many rows, or with 0 when the first copy is complete. */
  Copies(DataSource database, String name, String prefix, long wanted) {
    this.offsets = OffsetStore.jdbc(database, "offsets");
    this.name = name;
    this.prefix = prefix;
    this.wanted = wanted;
  }

  /** The pool and the driver are only on the class path of the script. */
  static DataSource pool(String url) throws ReflectiveOperationException {
    Object pool =
        Class.forName("com.zaxxer.hikari.HikariDataSource").getConstructor().newInstance();
    pool.getClass().getMethod("setJdbcUrl", String.class).invoke(pool, url);
    pool.getClass().getMethod("setMaximumPoolSize", int.class).invoke(pool, 2);
    return (DataSource) pool;
  }

  ObjectNode run(ActorSystem<?> system, RaftClient<?, ?, ?> client) throws Exception {
    long began = System.nanoTime();
    var running =
        RaftProjection.ofRows(name, client, this, prefix, this).withHold(HOLD).start(system);
    try {
      long done = committed.get(1, TimeUnit.MINUTES);
      return Results.figures().put("ops_s", Math.round(done * 1e9 / (System.nanoTime() - began)));
    } catch (TimeoutException e) {
      throw new IllegalStateException("the projection is too slow: " + running.lastFailure(), e);
    } finally {
      running.stop().toCompletableFuture().join();
    }
  }

  @Override
  public String load(String projection) throws Exception {
    return offsets.load(projection);
  }

  @Override
  public synchronized boolean commit(
      String projection, String expected, String next, OffsetStore.Work<Connection> work)
      throws Exception {
    uncommitted = 0;
    boolean won = offsets.commit(projection, expected, next, work);
    rows += won ? uncommitted : 0;
    if (won && (wanted == 0 ? isCopied : rows >= wanted)) {
      committed.complete(rows);
    }
    return won;
  }

  @Override
  public void putAll(Connection sql, List<KeyedRow> batch) throws SQLException {
    try (PreparedStatement upsert = sql.prepareStatement(UPSERT)) {
      for (KeyedRow row : batch) {
        upsert.setString(1, name);
        upsert.setString(2, KeyedRow.storableKey(row.key()));
        upsert.setBytes(3, row.nameBytes());
        upsert.setLong(
            4,
            prefix.equals(Ledger.BALANCE)
                ? row.value(Long.class)
                : row.value(Ledger.Line.class).cents());
        upsert.addBatch();
      }
      upsert.executeBatch();
    }
    uncommitted += batch.size();
  }

  @Override
  public void put(Connection sql, KeyedRow row) throws SQLException {
    putAll(sql, List.of(row));
  }

  @Override
  public void delete(Connection sql, String key, byte[] row) {
    throw new IllegalStateException("the ledger deletes no row, but " + key + " has lost one");
  }

  @Override
  public void deleteRange(Connection sql, String key, byte[] from, byte[] to) {
    delete(sql, key, from);
  }

  @Override
  public void clear(Connection sql) throws SQLException {
    try (var delete = sql.prepareStatement("DELETE FROM copies WHERE projection = ?")) {
      delete.setString(1, name);
      delete.executeUpdate();
    }
  }

  @Override
  public void copied(Connection sql) {
    isCopied = true;
  }
}

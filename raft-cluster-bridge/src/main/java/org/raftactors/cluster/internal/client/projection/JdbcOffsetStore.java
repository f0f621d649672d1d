package org.raftactors.cluster.internal.client.projection;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.raftactors.cluster.OffsetStore;

/**
 * Offsets in an SQL table. A commit changes the offset's row first, so the row's lock keeps the
 * handlers of two runners apart. Thread-safe.
 */
public final class JdbcOffsetStore implements OffsetStore<Connection> {
  private static final Pattern TABLE = Pattern.compile("[A-Za-z_]\\w*(\\.[A-Za-z_]\\w*)?");

  private final DataSource database;
  private final String select;
  private final String insert;
  private final String update;

  public JdbcOffsetStore(DataSource database, String table) {
    if (!TABLE.matcher(table).matches()) {
      throw new IllegalArgumentException("table = \"" + table + "\": must match " + TABLE);
    }
    this.database = Objects.requireNonNull(database, "database");
    this.select = "SELECT progress FROM " + table + " WHERE projection = ?";
    this.insert = "INSERT INTO " + table + " (progress, projection) VALUES (?, ?)";
    this.update = "UPDATE " + table + " SET progress = ? WHERE projection = ? AND progress = ?";
  }

  @Override
  public String load(String projection) throws SQLException {
    try (Connection connection = database.getConnection()) {
      String offset = find(connection, projection).orElse("");
      if (!connection.getAutoCommit()) {
        connection.rollback(); // An open transaction would keep its locks and its snapshot.
      }
      return offset;
    }
  }

  /** Restores the auto-commit mode, since some pools pass a connection on as it was returned. */
  @Override
  public boolean commit(String projection, String expected, String next, Work<Connection> work)
      throws Exception {
    try (Connection connection = database.getConnection()) {
      boolean autoCommit = connection.getAutoCommit();
      connection.setAutoCommit(false);
      try {
        boolean replaced = replace(connection, projection, expected, next);
        if (replaced) {
          work.run(connection);
          requireOffset(connection, projection, next);
          connection.commit();
        } else {
          connection.rollback();
        }
        connection.setAutoCommit(autoCommit);
        return replaced;
      } catch (Throwable failure) {
        rollBack(connection, autoCommit, failure); // Some drivers commit at a close.
        throw failure;
      }
    }
  }

  /**
   * Detects that the handler has caught an error which ended the transaction. PostgreSQL's driver
   * would report the commit of that transaction as a success. MySQL would commit the handler's
   * later statements without the offset.
   */
  private void requireOffset(Connection connection, String projection, String next)
      throws SQLException {
    if (!find(connection, projection).equals(Optional.of(next))) {
      throw new SQLException(
          "the transaction of projection %s lacks its new offset: it was rolled back while the handler ran, or the column is too short for %d characters"
              .formatted(projection, next.length()));
    }
  }

  private boolean replace(Connection connection, String projection, String expected, String next)
      throws SQLException {
    return execute(connection, update, next, projection, expected)
        || (expected.isEmpty()
            && find(connection, projection).isEmpty()
            && execute(connection, insert, next, projection));
  }

  private Optional<String> find(Connection connection, String projection) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(select)) {
      statement.setString(1, projection);
      try (ResultSet rows = statement.executeQuery()) {
        return rows.next() ? Optional.of(rows.getString(1)) : Optional.empty();
      }
    }
  }

  private static boolean execute(Connection connection, String sql, String... values)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setString(i + 1, values[i]);
      }
      return statement.executeUpdate() > 0;
    }
  }

  private static void rollBack(Connection connection, boolean autoCommit, Throwable failure) {
    try {
      connection.rollback();
      connection.setAutoCommit(autoCommit); // Without the rollback, this would commit.
    } catch (SQLException e) {
      failure.addSuppressed(e);
    }
  }
}

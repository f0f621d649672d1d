package org.raftactors.statements;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.raftactors.cluster.KeyedRow;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.statements.Ledger.Line;

/** Keeps the lines of all accounts in a table of PostgreSQL. */
// #recipe
final class Statements implements RaftProjection.RowHandler<Connection> {
  @Override
  public void put(Connection sql, KeyedRow row) throws SQLException {
    Line line = row.value(Line.class);
    String upsert =
        "INSERT INTO statements VALUES (?, ?, ?, ?, ?) ON CONFLICT (account, name) DO UPDATE"
            + " SET number = EXCLUDED.number, cents = EXCLUDED.cents, balance = EXCLUDED.balance";
    run(sql, upsert, row.key(), row.nameBytes(), line.number(), line.cents(), line.balance());
  }

  @Override
  public void delete(Connection sql, String key, byte[] name) throws SQLException {
    run(sql, "DELETE FROM statements WHERE account = ? AND name = ?", key, name);
  }

  @Override
  public void deleteRange(Connection sql, String key, byte[] from, byte[] to) throws SQLException {
    run(sql, "DELETE FROM statements WHERE account = ? AND name >= ? AND name < ?", key, from, to);
  }

  @Override
  public void clear(Connection sql) throws SQLException {
    run(sql, "DELETE FROM statements");
  }

  private static void run(Connection sql, String text, Object... values) throws SQLException {
    try (PreparedStatement statement = sql.prepareStatement(text)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i] instanceof String it ? storable(it) : values[i]);
      }
      statement.executeUpdate();
    }
  }

  /** PostgreSQL refuses U+0000 in a text. This escape keeps different keys different. */
  private static String storable(String text) {
    return text.replace("\1", "\1\1").replace("\0", "\1\2");
  }
}
// #recipe

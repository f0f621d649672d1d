package org.raftactors.statements;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import org.raftactors.cluster.KeyedRow;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.statements.Ledger.Line;

/** Keeps the lines of all accounts in a table of PostgreSQL. */
// #recipe
final class Statements implements RaftProjection.RowHandler<Connection> {
  @Override
  public void putAll(Connection sql, List<KeyedRow> rows) throws SQLException {
    String text =
        "INSERT INTO statements VALUES (?, ?, ?, ?, ?) ON CONFLICT (account, name) DO UPDATE"
            + " SET number = EXCLUDED.number, cents = EXCLUDED.cents, balance = EXCLUDED.balance";
    try (PreparedStatement upsert = sql.prepareStatement(text)) {
      for (KeyedRow row : rows) {
        Line line = row.value(Line.class);
        String account = KeyedRow.storableKey(row.key());
        set(upsert, account, row.nameBytes(), line.number(), line.cents(), line.balance());
        upsert.addBatch();
      }
      upsert.executeBatch();
    }
  }

  @Override
  public void put(Connection sql, KeyedRow row) throws SQLException {
    putAll(sql, List.of(row));
  }

  @Override
  public void delete(Connection sql, String key, byte[] name) throws SQLException {
    String delete = "DELETE FROM statements WHERE account = ? AND name = ?";
    run(sql, delete, KeyedRow.storableKey(key), name);
  }

  @Override
  public void deleteRange(Connection sql, String key, byte[] from, byte[] to) throws SQLException {
    String delete = "DELETE FROM statements WHERE account = ? AND name >= ? AND name < ?";
    run(sql, delete, KeyedRow.storableKey(key), from, to);
  }

  @Override
  public void clear(Connection sql) throws SQLException {
    run(sql, "DELETE FROM statements");
  }

  private static void run(Connection sql, String text, Object... values) throws SQLException {
    try (PreparedStatement statement = sql.prepareStatement(text)) {
      set(statement, values);
      statement.executeUpdate();
    }
  }

  private static void set(PreparedStatement statement, Object... values) throws SQLException {
    for (int i = 0; i < values.length; i++) {
      statement.setObject(i + 1, values[i]);
    }
  }
}
// #recipe

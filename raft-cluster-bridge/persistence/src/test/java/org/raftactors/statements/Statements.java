package org.raftactors.statements;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.sql.Connection;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.raftactors.Applied;
import org.raftactors.Committed;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.statements.Ledger.After;
import org.raftactors.statements.Ledger.Book;
import org.raftactors.statements.Ledger.Lines;

/** Copies the lines of a {@link Ledger} into a table of PostgreSQL. */
final class Statements implements RaftProjection.Rebuild<Connection, Lines> {
  private static final ObjectMapper JSON = new ObjectMapper();

  // #recipe
  RaftProjection<?, ?, ?, ?> projection(RaftClient<Book, After, Lines> client, DataSource db) {
    var offsets = OffsetStore.jdbc(db, "offsets");
    return RaftProjection.ofOutcomes("statements", client, offsets, this::handle)
        .withRebuild(new After(Optional.empty()), Lines::next, this);
  }

  void handle(Connection sql, List<Committed<Applied<Book, Lines>>> entries) throws Exception {
    var applied = entries.stream().flatMap(entry -> entry.commands().stream());
    var rows = applied.flatMap(a -> a.changes().stream()).filter(r -> r.name().startsWith("line/"));
    load(sql, new Lines(rows.flatMap(row -> row.value(Ledger.LINE).stream()).toList()));
  }

  @Override
  public void load(Connection sql, Lines lines) throws Exception {
    var text = "INSERT INTO statements SELECT * FROM json_populate_recordset(NULL::statements,";
    try (var insert = sql.prepareStatement(text + " ?::json) ON CONFLICT DO NOTHING")) {
      insert.setString(1, JSON.writeValueAsString(lines.all()));
      insert.execute();
    }
  }

  @Override
  public void clear(Connection sql) throws Exception {
    sql.createStatement().execute("DELETE FROM statements"); // It closes with the connection.
  }
  // #recipe
}

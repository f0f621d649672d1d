package org.raftactors.journal.internal.moving;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.raftactors.journal.JournalExport;
import org.raftactors.journal.JournalImport;
import org.raftactors.journal.MoveReport;
import org.raftactors.journal.OtherPlugins;

/** The programs that the manual shows for a move from and to pekko-persistence-jdbc. */
final class MoveFromJdbc {

  private MoveFromJdbc() {}

  // #import
  static MoveReport importAll(ActorSystem<?> system, String url) throws SQLException {
    String entities =
        "SELECT persistence_id FROM event_journal UNION SELECT persistence_id FROM snapshot";
    OtherPlugins old =
        OtherPlugins.of("jdbc-journal", "jdbc-snapshot-store")
            .ids(select(url, entities))
            .stateStore("jdbc-durable-state-store")
            .stateIds(select(url, "SELECT persistence_id FROM durable_state"));
    return JournalImport.from(system, old)
        .tagger(event -> event.persistenceId().startsWith("Cart|") ? Set.of("carts") : Set.of())
        .stateTagger(id -> id.startsWith("Price|") ? "prices" : "")
        .acceptDeletedEvents(id -> id.equals("Cart|wiped")) // It was closed by deleting its events.
        .run();
  }

  private static Source<String, ?> select(String url, String query) throws SQLException {
    List<String> ids = new ArrayList<>();
    try (Connection database = DriverManager.getConnection(url);
        Statement statement = database.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      while (rows.next()) {
        ids.add(rows.getString(1));
      }
    }
    return Source.from(ids);
  }

  // #import

  static MoveReport exportAll(ActorSystem<?> system) {
    // #export
    OtherPlugins target =
        OtherPlugins.of("jdbc-journal", "jdbc-snapshot-store")
            .stateStore("jdbc-durable-state-store");
    MoveReport report = JournalExport.to(system, target).run();
    // #export
    return report;
  }
}

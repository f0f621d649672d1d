package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.OffsetStore;
import org.sqlite.SQLiteDataSource;

/** The library's offset store for JDBC. It is tested here because this module has a database. */
class JdbcOffsetsTest {
  private final SQLiteDataSource database = new SQLiteDataSource();

  @Test
  void commit_isAtomic(@TempDir Path directory) throws Exception {
    database.setUrl("jdbc:sqlite:" + directory.resolve("offsets.db"));
    try (Connection connection = database.getConnection()) {
      run(
          connection,
          "CREATE TABLE offsets (projection VARCHAR(100) PRIMARY KEY, progress TEXT NOT NULL)");
    }
    OffsetStore<Connection> store = OffsetStore.jdbc(database, "offsets");
    OffsetStore.Work<Connection> mark = in -> run(in, "INSERT INTO offsets VALUES ('mark', 'x')");

    assertThat(store.commit("a", "1", "2", mark)).isFalse();
    assertThat(store.commit("a", "", "1", in -> {})).isTrue();
    assertThat(store.commit("a", "", "2", mark)).isFalse();
    OffsetStore.Work<Connection> failing =
        in -> {
          mark.run(in);
          throw new IOException("the handler fails");
        };
    assertThatThrownBy(() -> store.commit("a", "1", "2", failing)).hasMessage("the handler fails");
    assertThat(store.load("a") + store.load("mark")).isEqualTo("1");

    assertThat(store.commit("a", "1", "2", mark)).isTrue();
    assertThat(store.load("a") + store.load("mark")).isEqualTo("2x");
    assertThatThrownBy(() -> OffsetStore.jdbc(database, "two words")).hasMessageContaining("table");
  }

  private static void run(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}

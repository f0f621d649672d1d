package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.OffsetStore;
import org.sqlite.SQLiteDataSource;

/** The library's offset store for JDBC. It is tested here because this module has a database. */
class JdbcOffsetsTest {
  private final SQLiteDataSource database = new SQLiteDataSource();

  @BeforeEach
  void createTable(@TempDir Path directory) throws SQLException {
    database.setUrl("jdbc:sqlite:" + directory.resolve("offsets.db"));
    try (Connection connection = database.getConnection()) {
      run(
          connection,
          "CREATE TABLE offsets (projection VARCHAR(100) PRIMARY KEY, progress TEXT NOT NULL)");
    }
  }

  @Test
  void commit_isAtomic() throws Exception {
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

  /** MySQL does the same after a deadlock: it rolls back, and begins another transaction. */
  @Test
  void commit_fails_ifTheHandlerGoesOnAfterTheDatabaseHasRolledBack() throws Exception {
    OffsetStore<Connection> store = OffsetStore.jdbc(database, "offsets");
    OffsetStore.Work<Connection> careless =
        in -> {
          in.rollback();
          run(in, "INSERT INTO offsets VALUES ('mark', 'x')");
        };

    assertThatThrownBy(() -> store.commit("a", "", "1", careless))
        .hasMessageContaining("rolled back");
    assertThat(store.load("a") + store.load("mark")).isEmpty();
  }

  /** Some pools pass a connection to the next borrower as it was returned. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void connection_isReturnedAsItWasBorrowed(boolean autoCommit) throws Exception {
    try (Connection pooled = database.getConnection()) {
      pooled.setAutoCommit(autoCommit);
      OffsetStore<Connection> store = OffsetStore.jdbc(poolOf(pooled), "offsets");
      OffsetStore.Work<Connection> failing = in -> run(in, "no statement");

      assertThat(store.commit("a", "", "1", in -> {})).isTrue();
      assertThat(pooled.getAutoCommit()).isEqualTo(autoCommit);
      assertThat(store.commit("a", "", "2", in -> {})).isFalse();
      assertThat(pooled.getAutoCommit()).isEqualTo(autoCommit);
      assertThatThrownBy(() -> store.commit("a", "1", "2", failing))
          .isInstanceOf(SQLException.class);
      assertThat(pooled.getAutoCommit()).isEqualTo(autoCommit);

      assertThat(store.load("a")).isEqualTo("1");
      assertThat(OffsetStore.jdbc(database, "offsets").commit("a", "1", "2", in -> {})).isTrue();
      assertThat(store.load("a")).isEqualTo("2");
    }
  }

  private static DataSource poolOf(Connection only) {
    InvocationHandler staysOpen =
        (proxy, method, arguments) -> {
          try {
            return method.getName().equals("close") ? null : method.invoke(only, arguments);
          } catch (InvocationTargetException e) {
            throw e.getTargetException();
          }
        };
    Class<?>[] types = {Connection.class};
    return new SQLiteDataSource() {
      @Override
      public Connection getConnection() {
        return (Connection) Proxy.newProxyInstance(getClass().getClassLoader(), types, staysOpen);
      }
    };
  }

  private static void run(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}

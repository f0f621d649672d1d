package org.raftactors.journal.testing;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.raftactors.fixtures.FileTrees;
import org.raftactors.fixtures.Installed;
import org.raftactors.testkit.internal.ports.FreePorts;

/** A PostgreSQL server from Debian's packages, on the loopback interface in a temporary folder. */
public final class Postgres implements AutoCloseable {

  private static final String USER = "postgres";
  // PostgreSQL refuses to run as root, and its own user cannot enter root's folders.
  private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

  private final Path programs;
  private final Path home;
  private final int port;
  private final String password = UUID.randomUUID().toString();
  private final Thread atExit = new Thread(this::stop);

  private Postgres(Path programs) throws IOException {
    this.programs = programs;
    home =
        Files.createTempDirectory(
            Path.of(IS_ROOT ? "/tmp" : System.getProperty("java.io.tmpdir")), "raft-postgres");
    Files.writeString(home.resolve("password"), password);
    if (IS_ROOT) {
      var users = home.getFileSystem().getUserPrincipalLookupService();
      Files.setOwner(home, users.lookupPrincipalByName(USER));
      Files.setOwner(home.resolve("password"), users.lookupPrincipalByName(USER));
    }
    port = FreePorts.one();
  }

  /**
   * Starts a server. Without the program the test is skipped, or fails with RAFT_REQUIRE_TOOLS=1.
   */
  public static Postgres start() throws IOException {
    Optional<Path> programs =
        Stream.ofNullable(new File("/usr/lib/postgresql").listFiles())
            .flatMap(Stream::of)
            .map(version -> version.toPath().resolve("bin"))
            .filter(folder -> Files.isExecutable(folder.resolve("initdb")))
            .max(Comparator.naturalOrder());
    String missing =
        "PostgreSQL is not in /usr/lib/postgresql; install Debian's package postgresql";
    Installed.require(programs.isPresent(), missing);
    Postgres server = new Postgres(programs.orElseThrow());
    Runtime.getRuntime().addShutdownHook(server.atExit);
    server.run("initdb", "-U", USER, "--pwfile=password", "-A", "md5", "-E", "UTF8", "--no-sync");
    String settings = "-h 127.0.0.1 -k '' -F -B 32MB -p " + server.port;
    server.run("pg_ctl", "start", "-w", "-t", "90", "-l", "server.log", "-o", settings);
    return server;
  }

  /**
   * Makes a database with the tables of pekko-persistence-jdbc, and gives that plugin's settings.
   */
  public String newJournal(String database) throws IOException {
    sql(USER, "CREATE DATABASE " + database);
    try (var schema =
        getClass().getResourceAsStream("/schema/postgres/postgres-create-schema.sql")) {
      byte[] text = Objects.requireNonNull(schema).readAllBytes();
      sql(database, new String(text, StandardCharsets.UTF_8).replace(" CONCURRENTLY", ""));
    }
    return """
    pekko-persistence-jdbc.shared-databases.slick {
      profile = "slick.jdbc.PostgresProfile$"
      db { url = "%s", driver = org.postgresql.Driver }
      db { numThreads = 4, maxConnections = 4, minConnections = 1 }
    }
    jdbc-journal { use-shared-db = slick, circuit-breaker.call-timeout = 90s }
    jdbc-snapshot-store { use-shared-db = slick, circuit-breaker.call-timeout = 90s }
    jdbc-read-journal.use-shared-db = slick
    jdbc-durable-state-store.use-shared-db = slick
    """
        .formatted(url(database));
  }

  /** Gives the JDBC URL of a database, with the user and the password. */
  public String url(String database) {
    return "jdbc:postgresql://127.0.0.1:%d/%s?user=%s&password=%s"
        .formatted(port, database, USER, password);
  }

  /** Runs statements, and gives the first column of the result if there is a result. */
  public List<String> sql(String database, String text) {
    try (Connection connection = DriverManager.getConnection(url(database));
        Statement statement = connection.createStatement()) {
      List<String> values = new ArrayList<>();
      if (statement.execute(text)) {
        try (ResultSet rows = statement.getResultSet()) {
          while (rows.next()) {
            values.add(rows.getString(1));
          }
        }
      }
      return values;
    } catch (SQLException e) {
      throw new AssertionError(text, e);
    }
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(atExit);
    stop();
  }

  private void stop() {
    try {
      if (Files.exists(home.resolve("data/postmaster.pid"))) {
        run("pg_ctl", "stop", "-w", "-m", "immediate");
      }
      FileTrees.delete(home);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void run(String program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    if (IS_ROOT) {
      command.addAll(List.of("setpriv", "--reuid=" + USER, "--regid=" + USER, "--clear-groups"));
    }
    command.addAll(List.of(programs.resolve(program).toString(), "-D", "data"));
    command.addAll(List.of(arguments));
    Path output = home.resolve("output");
    ProcessBuilder builder = new ProcessBuilder(command).directory(home.toFile());
    builder.redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().put("LC_ALL", "C");
    if (builder.start().onExit().join().exitValue() != 0) {
      Path log = home.resolve("server.log");
      throw new AssertionError(
          "%s has failed: %s%s"
              .formatted(
                  command,
                  Files.readString(output),
                  Files.exists(log) ? Files.readString(log) : ""));
    }
  }
}

package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The wallet in SQL, loaded by pgbench. Each request is one prepared statement. */
final class PostgresWallet implements Bank {

  static final String NAME = "PostgreSQL";

  /** More connections only make PostgreSQL slower, above all if they wait for one row. */
  static final int MOST_CONNECTIONS = 192;

  private static final int CONNECTIONS_FOR_ONE_ROW = 4;

  /** Logging each read would slow pgbench down. */
  private static final double LOGGED_READS = 0.1;

  private static final double CLOSING_SECONDS = 0.25;

  /**
   * A statement for pgbench, in which {@code :a} and {@code :b} are random keys, and {@code :r} is
   * a random request id.
   *
   * @param logged the share of the requests that pgbench logs
   * @param variables further variables, each written as {@code NAME=VALUE}
   */
  record Script(String statement, int keys, double logged, List<String> variables) {}

  private final Options options;
  private final PostgresServers servers;
  private int opened;

  PostgresWallet(Options options, PostgresServers servers) throws Exception {
    this.options = options;
    this.servers = servers;
    servers.runResource("wallet.sql");
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public void openUpTo(int accounts) throws Exception {
    insert(
        """
        INSERT INTO accounts SELECT n, %3$s FROM generate_series(%1$s, %2$s) n;
        INSERT INTO requests SELECT n, md5(n::text)::uuid, 0, %3$s FROM generate_series(%1$s, %2$s) n;
        """
            .formatted(opened, accounts - 1, OPENING_CENTS));
    opened = accounts;
  }

  @Override
  public void fillUpTo(int ids, int accounts) throws Exception {
    insert(
        """
        INSERT INTO requests SELECT mod(n, %s), md5('fill' || n)::uuid, 0, 0
        FROM generate_series(1, %s - (SELECT count(*) FROM requests)) n ORDER BY 1;
        """
            .formatted(accounts, ids));
  }

  /** Leaves no work behind that would slow a later turn. */
  void insert(String statements) throws Exception {
    String end = servers.sql(statements + "VACUUM ANALYZE; SELECT pg_current_wal_flush_lsn();");
    servers.await("SELECT min(replay_lsn) >= '" + end + "' FROM pg_stat_replication");
  }

  @Override
  public void prewarm(int accounts, int seconds) throws Exception {
    if (seconds > 0) {
      measure(Operation.TRANSFER, accounts, 64, options.measureSeconds());
    }
  }

  @Override
  public ObjectNode measure(Operation operation, int accounts, int window, int seconds)
      throws Exception {
    int connections = Math.min(window, accounts == 1 ? CONNECTIONS_FOR_ONE_ROW : MOST_CONNECTIONS);
    return load(operation, accounts, connections, options.warmSeconds(), seconds);
  }

  ObjectNode load(Operation operation, int accounts, int connections, int warm, int seconds)
      throws Exception {
    double logged = operation == Operation.READ ? LOGGED_READS : 1;
    return run(
        new Script(statement(operation), accounts, logged, List.of()), connections, warm, seconds);
  }

  ObjectNode run(Script script, int connections, int warm, int seconds) throws Exception {
    String text =
        """
        \\set a random(0, %1$s)
        \\set b random(0, %1$s)
        \\set r random(1, %2$s)
        %3$s;
        """
            .formatted(script.keys - 1, 1L << 62, script.statement);
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-n",
                "-Mprepared",
                "-f-",
                "-c" + connections,
                "-j" + Math.min(2, connections),
                "-T" + (warm + seconds),
                "-l",
                "--sampling-rate=" + script.logged));
    script.variables.forEach(variable -> arguments.add("-D" + variable));
    servers.call(text, "pgbench", arguments.toArray(String[]::new));
    return figures(takeLog(), seconds, script.logged).put("connections", connections);
  }

  private static String statement(Operation operation) {
    return switch (operation) {
      case DEPOSIT ->
          "WITH a AS (UPDATE accounts SET balance = balance + 1 WHERE id = :a RETURNING *)"
              + " INSERT INTO requests SELECT id, md5(:r)::uuid, 1, balance FROM a"
              + " RETURNING balance";
      case TRANSFER -> "SELECT transfer(:a, :b, 1, :r)";
      case READ -> "SELECT balance FROM accounts WHERE id = :a";
    };
  }

  private List<String> takeLog() throws IOException {
    List<String> lines = new ArrayList<>();
    try (var files = Files.newDirectoryStream(servers.home(), "pgbench_log.*")) {
      for (Path file : files) {
        lines.addAll(Files.readAllLines(file));
        Files.delete(file);
      }
    }
    return lines;
  }

  /** Counts the last seconds of pgbench's log, without the closing of the connections. */
  static ObjectNode figures(List<String> log, int seconds, double logged) {
    record Answer(long micros, double at) {}
    List<Answer> answers =
        log.stream()
            .map(line -> line.split(" ", -1))
            .map(
                f ->
                    new Answer(
                        Long.parseLong(f[2]), Long.parseLong(f[4]) + Long.parseLong(f[5]) / 1e6))
            .toList();
    var times = answers.stream().mapToDouble(Answer::at).summaryStatistics();
    double until = times.getMax() - CLOSING_SECONDS;
    double since = Math.max(times.getMin(), until - seconds);
    long[] micros =
        answers.stream()
            .filter(each -> each.at > since && each.at <= until)
            .mapToLong(Answer::micros)
            .sorted()
            .toArray();
    if (micros.length == 0) {
      throw new IllegalStateException(
          "--measure is " + seconds + ", which is too short for PostgreSQL on this machine");
    }
    return JsonNodeFactory.instance
        .objectNode()
        .put("ops_s", Math.round(micros.length / logged / (until - since)))
        .put("p50_us", micros[micros.length / 2])
        .put("p99_us", micros[(int) (micros.length * 0.99)]);
  }

  /** The fingerprint 1 marks the ids of deposits. */
  @Override
  public long missingCents() throws Exception {
    String query =
        "SELECT count(*) - (SELECT sum(balance) FROM accounts) FROM requests WHERE fingerprint = 1";
    return (long) opened * OPENING_CENTS + Long.parseLong(servers.sql(query));
  }
}

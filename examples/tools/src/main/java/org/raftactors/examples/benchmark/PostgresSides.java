package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.raftactors.examples.ProgramOptions;
import org.raftactors.examples.benchmark.FeatureRow.Side;

/** The sides on which pgbench loads PostgreSQL. Each write also stores a request id. */
final class PostgresSides {

  /** New connections are slow at first, so a turn with so many begins with a second of warm-up. */
  private static final int MANY = 64;

  private static final int MOST = PostgresWallet.MOST_CONNECTIONS;

  /** An argument of a program is limited to 128 KiB. */
  private static final int BYTES_IN_AN_ARGUMENT = 32 << 10;

  private static final String LINES =
      """
      CREATE TABLE lines (account int, number bigint, cents bigint, balance bigint, PRIMARY KEY (account, number));
      INSERT INTO lines SELECT a, n, 100 + n, 1000 * n
        FROM generate_series(0, %s - 1) a, generate_series(0, %s - 1) n ORDER BY 1, 2;
      CREATE TABLE few AS SELECT * FROM lines WHERE number < %s;
      """;

  private static final String DOCUMENTS =
      """
      CREATE TABLE documents (id int PRIMARY KEY, body jsonb, bytes bytea);
      ALTER TABLE documents ALTER bytes SET STORAGE EXTERNAL;
      INSERT INTO documents SELECT n FROM generate_series(0, %s - 1) n;
      """;

  private static final String UPDATE =
      "WITH a AS (UPDATE documents SET %s WHERE id = :a RETURNING id)"
          + " INSERT INTO requests SELECT id, md5(:r)::uuid, 2, 0 FROM a";

  private PostgresSides() {}

  private static Side side(String what, int window, FeatureRow.Turn turn) {
    return Side.of(PostgresWallet.NAME + ": " + what + ", " + window, Rig.POSTGRES, turn);
  }

  /** Above 192 in flight, it has 64 or 192 connections, whichever was faster at the first turn. */
  static Side wallet(Bank.Operation operation, int window) {
    return side(
        ProgramOptions.wordOf(operation),
        window,
        s -> {
          PostgresWallet bank = bank(s);
          s.auditLater(Rig.POSTGRES, "wallet", () -> audit(bank));
          if (window <= MOST) {
            return load(s, bank, operation, window);
          } else if (s.notes(Rig.POSTGRES).get(operation.name()) instanceof Integer best) {
            return load(s, bank, operation, best);
          }
          ObjectNode some = load(s, bank, operation, MANY);
          ObjectNode most = s.options().features().smoke() ? some : load(s, bank, operation, MOST);
          ObjectNode best =
              most.path("ops_s").asDouble() > some.path("ops_s").asDouble() ? most : some;
          s.notes(Rig.POSTGRES).put(operation.name(), best.path("connections").asInt());
          return best.put(FeatureRow.REMARK, best.path("connections") + " connections.");
        });
  }

  private static ObjectNode load(
      FeatureSystems s, PostgresWallet bank, Bank.Operation operation, int connections)
      throws Exception {
    return bank.load(
        operation, s.accounts(), connections, warmUp(s, connections), s.options().measureSeconds());
  }

  private static int warmUp(FeatureSystems s, int connections) {
    return s.options().features().smoke() ? 0 : Math.min(2, connections / MANY);
  }

  private static void audit(PostgresWallet bank) throws Exception {
    long missing = bank.missingCents();
    if (missing != 0) {
      throw new IllegalStateException(missing + " cents are missing");
    }
  }

  private static PostgresWallet bank(FeatureSystems s) throws Exception {
    if (s.notes(Rig.POSTGRES).get("bank") instanceof PostgresWallet known) {
      return known;
    }
    PostgresWallet bank = new PostgresWallet(s.options(), s.postgres());
    bank.openUpTo(s.accounts());
    s.notes(Rig.POSTGRES).put("bank", bank);
    return bank;
  }

  static Side scans(int lines, int window) {
    String query = "SELECT * FROM lines WHERE account = :a ORDER BY number DESC LIMIT " + lines;
    return side("scan of " + lines, window, s -> read(s, query, window, lines < 100 ? 0.1 : 1));
  }

  /** A turn has few listings, so the rate follows from their median time. */
  static Side listing(boolean isLarge) {
    String table = isLarge ? "lines" : "few";
    return side(
        "all of " + table,
        1,
        s -> {
          ObjectNode figures = read(s, "SELECT * FROM " + table, 1, 1);
          return figures.put(
              "ops_s", 1e6 * NodeSides.listed(s, isLarge) / figures.path("p50_us").asLong());
        });
  }

  private static ObjectNode read(FeatureSystems s, String query, int window, double logged)
      throws Exception {
    int books = s.sized(NodeSides.BOOKS);
    PostgresWallet bank = bank(s);
    s.once(
        Rig.POSTGRES,
        "lines",
        () -> bank.insert(LINES.formatted(books, NodeSides.LINES, NodeSides.FEW_LINES)));
    var script = new PostgresWallet.Script(query, books, logged, List.of());
    return bank.run(script, window, warmUp(s, window), s.options().measureSeconds());
  }

  static Side orders(int window) {
    return side(
        "jsonb",
        window,
        s -> {
          String json =
              new ObjectMapper()
                  .registerModule(new JavaTimeModule())
                  .writeValueAsString(LedgerLoads.order());
          return write(s, "body = :json::jsonb", List.of("json=" + json), window);
        });
  }

  static Side bytes(int bytes, int window) {
    return side(
        "bytea of " + bytes,
        window,
        s -> {
          List<String> parts = new ArrayList<>();
          List<String> variables = new ArrayList<>();
          for (int i = 0; i < bytes / BYTES_IN_AN_ARGUMENT; i++) {
            parts.add(":x" + i + "::bytea");
            variables.add(
                "x" + i + "=\\x" + HexFormat.of().formatHex(Work.noise(BYTES_IN_AN_ARGUMENT)));
          }
          return write(s, "bytes = " + String.join(" || ", parts), variables, window);
        });
  }

  private static ObjectNode write(
      FeatureSystems s, String change, List<String> variables, int window) throws Exception {
    int documents = s.sized(NodeSides.DOCUMENTS);
    PostgresWallet bank = bank(s);
    s.once(Rig.POSTGRES, "documents", () -> bank.insert(DOCUMENTS.formatted(documents)));
    var script = new PostgresWallet.Script(UPDATE.formatted(change), documents, 1, variables);
    return bank.run(script, window, warmUp(s, window), s.options().measureSeconds());
  }
}

package org.raftactors.examples.benchmark;

import static org.raftactors.examples.ProgramOptions.wordOf;
import static org.raftactors.examples.benchmark.FeatureServer.LEDGER;
import static org.raftactors.examples.benchmark.FeatureServer.MAIN;
import static org.raftactors.examples.benchmark.FeatureServer.PROJECTED;
import static org.raftactors.examples.benchmark.FeatureServer.SLOW;
import static org.raftactors.examples.benchmark.FeatureServer.VALUES;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.raftactors.examples.benchmark.FeatureRow.Side;

/** The sides that load the wallet and the ledgers through the library's own interfaces. */
final class NodeSides {

  static final int BOOKS = 200;
  static final int LINES = 1_000;
  static final int FEW_LINES = 10;
  static final int DOCUMENTS = 2_000;

  private static final int BUSY = 1_024;
  private static final int PEAK_IN_TURNS = 10;
  private static final int COPIED_ROWS = 30_000;
  private static final String SCHEDULING = "milliseconds to schedule a command";

  private NodeSides() {}

  private static String name(String what, String application, int window) {
    return what + (application.equals(MAIN) ? "" : " in " + application) + ", " + window;
  }

  static Side deposits(int window) {
    return wallet(Rig.NODES, MAIN, "deposit", window);
  }

  static Side reads(int window) {
    return wallet(Rig.NODES, MAIN, "read", window);
  }

  static Side wallet(Rig rig, String application, String what, int window) {
    String name = name(wordOf(rig) + ": " + what, application, window);
    return Side.of(
        name, rig, s -> opened(s, rig, application).load(timed(s, application, what, window, 1)));
  }

  static Side remote(String what, int window) {
    FeatureRow.Turn turn =
        s -> {
          opened(s, Rig.NODES, MAIN);
          return s.cluster(Rig.REMOTE).load(timed(s, MAIN, what, window, 1));
        };
    return Side.of(name("remote: " + what, MAIN, window), Rig.REMOTE, turn).alsoNeeding(Rig.NODES);
  }

  static Side transfers(String application, int window) {
    return Side.of(
        name("transfer", application, window),
        Rig.NODES,
        s ->
            opened(s, Rig.NODES, application)
                .loadUntilDelivered(timed(s, application, "transfer", window, 1)));
  }

  static Side calls(int window) {
    return Side.of(
        name("call", LEDGER, window),
        Rig.NODES,
        s -> audited(s, Rig.NODES, LEDGER).loadUntilDelivered(timed(s, LEDGER, "call", window, 1)));
  }

  static Work timed(FeatureSystems s, String application, String what, int window, int turns) {
    return new Work(application, what, 0, window, turns * s.millis(), 0, s.accounts());
  }

  /** Returns a cluster whose wallet has its accounts. */
  static FeatureCluster opened(FeatureSystems s, Rig rig, String application) throws Exception {
    FeatureCluster cluster = audited(s, rig, application);
    s.once(rig, application, () -> cluster.visit(application, "open", 0, BUSY, s.accounts()));
    return cluster;
  }

  private static FeatureCluster audited(FeatureSystems s, Rig rig, String application) {
    FeatureCluster cluster = s.cluster(rig);
    s.auditLater(rig, application, () -> cluster.audit(application));
    return cluster;
  }

  static Side due(int count) {
    return Side.of("due " + count, Rig.NODES, s -> due(s, s.sized(count)))
        .warmedBy(s -> due(s, Math.ceilDiv(s.sized(count), 4)));
  }

  /** Tries again with a later time if some commands were scheduled only after they were due. */
  private static ObjectNode due(FeatureSystems s, int wanted) throws Exception {
    int count = Math.min(wanted, s.accounts());
    FeatureCluster cluster = audited(s, Rig.NODES, LEDGER);
    double each = (Double) s.notes(Rig.NODES).getOrDefault(SCHEDULING, 0.2);
    for (long lead = 200 + (long) (1.3 * each * count); ; lead *= 2) {
      long at = System.currentTimeMillis() + lead;
      ObjectNode figures =
          cluster.loadUntilDelivered(
              new Work(LEDGER, "remind", at, Math.min(count, BUSY), 0, 0, count));
      double scheduling = 1e3 * figures.path("seconds").asDouble();
      if (count >= BUSY) {
        s.notes(Rig.NODES).put(SCHEDULING, scheduling / count);
      }
      if (figures.path("began_ms").asLong() + scheduling < at) {
        long millis = Math.max(1, figures.path("last_ms").asLong() - at);
        return figures
            .retain(Deliveries.delayOf(Deliveries.Kind.DUE), FeatureRow.REMARK)
            .put("ops_s", 1e3 * count / millis);
      }
    }
  }

  static Side peak(String ledger, int window) {
    return Side.of("peak in " + ledger, Rig.NODES, s -> peak(s, ledger, window, PEAK_IN_TURNS))
        .warmedBy(s -> peak(s, ledger, 64, 1))
        .rarely();
  }

  private static ObjectNode peak(FeatureSystems s, String ledger, int window, int turns)
      throws Exception {
    ObjectNode figures =
        audited(s, Rig.NODES, ledger).loadUntilDelivered(timed(s, ledger, "peak", window, turns));
    String rate = FeatureLines.number(figures.path("ops_s").asDouble()) + " transfers a second. ";
    return figures.put(FeatureRow.REMARK, rate + figures.path(FeatureRow.REMARK).asText());
  }

  static Side slowReads() {
    FeatureRow.Turn turn =
        s -> {
          FeatureCluster cluster = s.cluster(Rig.NODES);
          cluster.visit(SLOW, "deposit", 0, 3, 3);
          List<JsonNode> parts =
              cluster.nodes().askEach(_ -> List.of("slow-reads", PEAK_IN_TURNS * s.millis()));
          String remark =
              "%s%s of %s writes during the peak were timely."
                  .formatted(
                      Results.sum(parts, "gave_up") > 0 ? "**Service had not returned.** " : "",
                      Results.sum(parts, "timely_writes"),
                      Results.sum(parts, "writes"));
          return Results.figures()
              .put("ms", Results.highest(parts, "ms"))
              .put(FeatureRow.REMARK, remark);
        };
    return Side.of("slow reads", Rig.NODES, turn)
        .warmedBy(s -> s.cluster(Rig.NODES).load(timed(s, SLOW, "audit", 6, 1)))
        .rarely();
  }

  /** Returns the cluster once its books have their lines. */
  static FeatureCluster books(FeatureSystems s) throws Exception {
    FeatureCluster cluster = s.cluster(Rig.NODES);
    s.once(
        Rig.NODES,
        FeatureServer.BOOKS,
        () -> {
          cluster.visit(FeatureServer.BOOKS, "book", LINES, 6, s.sized(BOOKS));
          cluster.visit(FeatureServer.BOOKS, "book-few", FEW_LINES, 6, s.sized(BOOKS));
        });
    return cluster;
  }

  static Side scans(int lines, int window) {
    return Side.of(
        name("scan of " + lines, MAIN, window),
        Rig.NODES,
        s ->
            books(s)
                .load(
                    new Work(
                        FeatureServer.BOOKS,
                        "scan",
                        lines,
                        window,
                        s.millis(),
                        0,
                        s.sized(BOOKS))));
  }

  static int listed(FeatureSystems s, boolean isLarge) {
    return s.sized(BOOKS) * (isLarge ? LINES : FEW_LINES);
  }

  static Side listing(boolean isLarge) {
    String what = isLarge ? "list" : "list-few";
    return Side.of(
        what,
        Rig.NODES,
        s -> {
          int rows = listed(s, isLarge);
          ObjectNode figures =
              books(s).load(new Work(FeatureServer.BOOKS, what, rows, 1, s.millis(), 0, 1));
          return figures.put("ops_s", rows * figures.path("ops_s").asDouble());
        });
  }

  static Side values(String what, int bytes, int window) {
    return Side.of(
        name(what + " " + bytes, MAIN, window),
        Rig.NODES,
        s ->
            s.cluster(Rig.NODES)
                .load(new Work(VALUES, what, bytes, window, s.millis(), 0, s.sized(DOCUMENTS))));
  }

  static Side firstCopy(boolean isLarge) {
    String prefix = isLarge ? Ledger.LINES : LedgerLoads.FEW_LINES;
    FeatureRow.Turn turn =
        s -> {
          books(s);
          int rows = isLarge ? s.sized(COPIED_ROWS) : 0;
          return project(s, FeatureServer.BOOKS, "p" + System.nanoTime(), prefix, rows);
        };
    return Side.of("copy of " + prefix, Rig.NODES, turn).alsoNeeding(Rig.POSTGRES);
  }

  /** The projection is stopped while each of so many accounts gets a deposit. */
  static Side catchingUp(int changes) {
    FeatureRow.Turn turn =
        s -> {
          FeatureCluster cluster = s.cluster(Rig.NODES);
          String name = "of-" + s.jvms(Rig.NODES).getFirst();
          s.once(
              Rig.POSTGRES,
              name,
              () -> {
                cluster.visit(PROJECTED, "deposit", 0, 3, 3);
                project(s, PROJECTED, name, Ledger.BALANCE, 0);
              });
          cluster.visit(PROJECTED, "deposit", 0, BUSY, s.sized(changes));
          return project(s, PROJECTED, name, Ledger.BALANCE, s.sized(changes));
        };
    return Side.of("catching up", Rig.NODES, turn).alsoNeeding(Rig.POSTGRES);
  }

  private static ObjectNode project(
      FeatureSystems s, String application, String name, String prefix, int rows) throws Exception {
    s.once(Rig.POSTGRES, "copies", () -> s.postgres().sql(Copies.TABLES));
    FeatureCluster cluster = s.cluster(Rig.NODES);
    return cluster
        .nodes()
        .askOne(
            cluster.leaderOf(application),
            List.of("project", application, name, prefix, rows, s.postgres().jdbcUrl()));
  }
}

package org.raftactors.examples.benchmark;

import static org.raftactors.examples.benchmark.FeatureServer.LEDGER;
import static org.raftactors.examples.benchmark.FeatureServer.LEDGER_4;
import static org.raftactors.examples.benchmark.FeatureServer.MAIN;
import static org.raftactors.examples.benchmark.FeatureServer.WALLET_4;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.examples.benchmark.FeatureRow.Side;
import org.raftactors.examples.benchmark.FeatureRow.Unit;

/**
 * All rows of the table of features, in their order. The rows of a system lie close together, so
 * that few systems are idle at a time. Loads that leave background work come after the others.
 */
final class FeatureRows {

  private static final List<Integer> WINDOWS = List.of(1, 64, 1_024);
  private static final List<Integer> SMALL_WINDOWS = List.of(1, 64);

  private final List<FeatureRow> rows = new ArrayList<>();
  private String group = "";

  private FeatureRows() {}

  static List<FeatureRow> all() {
    FeatureRows table = new FeatureRows();
    table.wallet();
    table.interfaces();
    table.background();
    table.listings();
    table.projections();
    table.views();
    table.peaks();
    table.values();
    table.slowReads();
    table.journal();
    table.http();
    table.operations();
    return List.copyOf(table.rows);
  }

  /** Lists the groups with their rows, for the help. */
  static String help() {
    StringBuilder text = new StringBuilder();
    String last = "";
    for (FeatureRow row : all()) {
      text.append(row.group().equals(last) ? "" : "\nThe group " + row.group() + ":\n");
      text.append("  %-21s  %s\n".formatted(row.name(), row.title()));
      last = row.group();
    }
    return text.toString();
  }

  private void add(
      String name, String title, Unit unit, Side ours, @Nullable Side peer, String goal) {
    rows.add(new FeatureRow(group, name, title, unit, ours, peer, goal));
  }

  private void rate(String name, String title, int window, Side ours, Side peer, String goal) {
    add(name + "-" + window, title + ", " + window + " in flight", Unit.RATE, ours, peer, goal);
  }

  /** Picks the goal for 1, 64 or 1,024 in flight. */
  private static String goal(int window, String... goals) {
    return goals[WINDOWS.indexOf(window)];
  }

  private void wallet() {
    group = "wallet";
    for (int n : WINDOWS) {
      Side peer = PostgresSides.wallet(Bank.Operation.DEPOSIT, n);
      rate("deposit", "Deposits", n, NodeSides.deposits(n), peer, goal(n, "1.1", "3", "6"));
      rate(
          "deposit4",
          "Deposits to four partitions",
          n,
          NodeSides.wallet(Rig.NODES, WALLET_4, "deposit", n),
          peer,
          "");
    }
    for (int n : WINDOWS) {
      Side peer = PostgresSides.wallet(Bank.Operation.TRANSFER, n);
      rate(
          "transfer",
          "Credited transfers",
          n,
          NodeSides.transfers(MAIN, n),
          peer,
          goal(n, "1.1", "2.5", "4"));
      rate(
          "transfer4",
          "Credited transfers in four partitions",
          n,
          NodeSides.transfers(WALLET_4, n),
          peer,
          goal(n, "0.6", "1.3", "2.5"));
    }
    for (int n : SMALL_WINDOWS) {
      rate(
          "read",
          "Linearizable reads",
          n,
          NodeSides.reads(n),
          PostgresSides.wallet(Bank.Operation.READ, n),
          "");
    }
  }

  private void interfaces() {
    group = "interfaces";
    for (int n : SMALL_WINDOWS) {
      Side client = NodeSides.deposits(n);
      Side messages = NodeSides.wallet(Rig.NODES, MAIN, "message", n);
      rate(
          "remote-write",
          "Deposits of a remote client",
          n,
          NodeSides.remote("deposit", n),
          client,
          goal(n, "0.8", ""));
      rate(
          "flow",
          "Deposits through RaftFlow",
          n,
          NodeSides.wallet(Rig.NODES, MAIN, "flow", n),
          client,
          "");
      rate("message", "Deposits as messages to a node", n, messages, client, "");
      rate(
          "group",
          "Deposits as messages to a RaftGroup",
          n,
          NodeSides.wallet(Rig.GROUP, MAIN, "message", n),
          messages,
          "");
    }
    for (int n : SMALL_WINDOWS) {
      rate(
          "remote-read",
          "Reads of a remote client",
          n,
          NodeSides.remote("read", n),
          NodeSides.reads(n),
          goal(n, "0.8", ""));
    }
  }

  private void background() {
    group = "background";
    for (int n : WINDOWS) {
      rate(
          "call",
          "Completed calls",
          n,
          NodeSides.calls(n),
          NodeSides.deposits(n),
          goal(n, "", "0.6", "0.4"));
    }
    add(
        "due-20000",
        "20,000 commands that are due at once",
        Unit.RATE,
        NodeSides.due(20_000),
        NodeSides.deposits(1_024),
        "0.6");
    add(
        "due-1",
        "The delay of a lone due command",
        delay(Deliveries.Kind.DUE),
        NodeSides.due(1),
        null,
        "");
  }

  private static Unit delay(Deliveries.Kind kind) {
    return new Unit(Deliveries.delayOf(kind), " ms");
  }

  private void listings() {
    group = "listings";
    rate("scan-10", "Scans of 10 rows", 1, NodeSides.scans(10, 1), PostgresSides.scans(10, 1), "");
    rate(
        "scan-10",
        "Scans of 10 rows",
        16,
        NodeSides.scans(10, 16),
        PostgresSides.scans(10, 16),
        "0.7");
    rate(
        "scan-1000",
        "Scans of 1,000 rows",
        16,
        NodeSides.scans(1_000, 16),
        PostgresSides.scans(1_000, 16),
        "0.5");
    add(
        "rows-small",
        "client.rows for 2,000 rows among others",
        Unit.ROWS,
        NodeSides.listing(false),
        PostgresSides.listing(false),
        "");
    add(
        "rows-large",
        "client.rows for 200,000 rows",
        Unit.ROWS,
        NodeSides.listing(true),
        PostgresSides.listing(true),
        "0.3");
  }

  private void projections() {
    group = "projections";
    Side deposits = NodeSides.deposits(1_024);
    add(
        "copy-small",
        "A projection copies 2,000 rows",
        Unit.RATE,
        NodeSides.firstCopy(false),
        deposits,
        "");
    add(
        "copy-large",
        "A projection copies its first 30,000 rows",
        Unit.RATE,
        NodeSides.firstCopy(true),
        deposits,
        "");
    add(
        "catch-up",
        "A projection catches up with 15,000 changes",
        Unit.RATE,
        NodeSides.catchingUp(15_000),
        deposits,
        "");
  }

  private void views() {
    group = "views";
    Side viewed = NodeSides.wallet(Rig.VIEWED, MAIN, "deposit", 64);
    rate("view-deposit", "Deposits with one view", 64, viewed, NodeSides.deposits(64), "0.8");
    group = "searches";
    add(
        "view-find",
        "A search for 50 rows among a million",
        Unit.MILLIS,
        ViewSides.find(),
        null,
        "3 ms");
    add(
        "view-find-fresh",
        "The same right after a write, at 1,000 writes a second",
        Unit.MILLIS,
        ViewSides.findAfterWrite(),
        null,
        "15 ms");
    add(
        "view-build",
        "Building a view of a million rows",
        Unit.ROWS,
        ViewSides.build(),
        null,
        "30,000 rows/s");
  }

  private void peaks() {
    group = "peaks";
    for (String ledger : List.of(LEDGER, LEDGER_4)) {
      Side peak = NodeSides.peak(ledger, 768);
      String suffix = ledger.equals(LEDGER) ? "" : "4";
      String during =
          " with 768 transfers in flight" + (suffix.isEmpty() ? "" : " in four partitions");
      add(
          "peak-credit" + suffix,
          "The slowest credit" + during,
          delay(Deliveries.Kind.CREDIT),
          peak,
          null,
          "1,000 ms");
      add(
          "peak-due" + suffix,
          "The latest due command" + during,
          delay(Deliveries.Kind.DUE),
          peak,
          null,
          "1,000 ms");
    }
    add(
        "backup-pause",
        "The slowest write during a backup of all applications",
        new Unit("slowest_ms", " ms"),
        OperationSides.backupPause(),
        OperationSides.withoutBackup(),
        "50 ms");
  }

  private void values() {
    group = "values";
    rate(
        "record-1k",
        "Writes of a record of 1 KB",
        64,
        NodeSides.values("order", 0, 64),
        PostgresSides.orders(64),
        "");
    for (int[] each : new int[][] {{64, 16}, {256, 1}}) {
      int bytes = each[0] << 10;
      rate(
          "value-" + each[0] + "k",
          "Writes of " + each[0] + " KiB",
          each[1],
          NodeSides.values("bytes", bytes, each[1]),
          PostgresSides.bytes(bytes, each[1]),
          "");
    }
  }

  private void slowReads() {
    group = "slow";
    add(
        "slow-reads",
        "The time until service returns after a peak of slow reads",
        Unit.MILLIS,
        NodeSides.slowReads(),
        null,
        "2,000 ms");
  }

  private void journal() {
    group = "journal";
    for (int n : List.of(1, 256)) {
      rate(
          "persist",
          "Events of persistent actors",
          n,
          JournalSides.writes(Rig.JOURNAL, n),
          JournalSides.writes(Rig.JDBC, n),
          n == 1 ? "" : "2");
    }
    add(
        "recover-500",
        "Events that 500 entities replay, 20 each",
        Unit.RATE,
        JournalSides.recovery(Rig.JOURNAL, 500, 20),
        JournalSides.recovery(Rig.JDBC, 500, 20),
        "1");
    add(
        "recover-1",
        "Events that one entity replays, of 10,000",
        Unit.RATE,
        JournalSides.recovery(Rig.JOURNAL, 1, 10_000),
        JournalSides.recovery(Rig.JDBC, 1, 10_000),
        "");
  }

  private void http() {
    group = "http";
    for (int n : SMALL_WINDOWS) {
      Side plain = HttpSides.writes(Rig.STARTER, n);
      rate(
          "starter",
          "Deposits to the starter project over HTTP",
          n,
          plain,
          PostgresSides.wallet(Bank.Operation.DEPOSIT, n),
          "");
      rate(
          "spring",
          "Writes to the Spring starter over HTTP",
          n,
          HttpSides.writes(Rig.SPRING, n),
          plain,
          goal(n, "", "0.8"));
    }
    group = "overload";
    add(
        "overload-4x",
        "Timely answers at four times the capacity, as a share of it",
        new Unit("percent", " %"),
        HttpSides.overload(),
        null,
        "90 %");
  }

  private void operations() {
    group = "operations";
    for (int mebibytes : List.of(1, 128)) {
      String size = mebibytes == 1 ? "-small" : "-large";
      String of = " of " + mebibytes + " MiB";
      Side reshaping = OperationSides.splitAndMerge(mebibytes);
      add("split" + size, "A split" + of, Unit.MILLIS, reshaping, null, "");
      add("merge" + size, "A merge" + of, new Unit("merge_ms", " ms"), reshaping, null, "");
      add(
          "backup" + size,
          "A backup" + of,
          new Unit("mib_s", " MiB/s"),
          OperationSides.backup(mebibytes),
          OperationSides.copy(mebibytes),
          "");
      add(
          "restore" + size,
          "A restore" + of + ", until three new nodes answer",
          Unit.MILLIS,
          OperationSides.restore(mebibytes),
          null,
          "");
    }
  }
}

package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.raftactors.examples.benchmark.TableOptions.Row;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * The scenario {@code table}. In each round, each system has a turn, in which it is started, loaded
 * and stopped. So no idle peer takes processor time from the system under load. Every second round
 * has the reverse order, so that a drift of the machine's speed favours neither side.
 */
final class Table {

  private record Turn(String name, Callable<Boolean> measurement) {}

  private static final int PAYLOAD = 256;
  private static final int SPLIT_RATE = 500;
  private static final int QUIET_SECONDS = 4;

  private final Options options;
  private final Results results;
  private final TableOptions table;

  Table(Options options, Results results) {
    this.options = options;
    this.results = results;
    TableOptions left = options.table();
    if (left.peers().isEmpty()) {
      left = leaveOut(left, "peers", "no --peer NAME=COMMAND is given");
    }
    if (!Stream.of("etcd", "h2load", "curl").allMatch(Table::isInstalled)) {
      left = leaveOut(left, "etcd", "etcd, h2load and curl are not all on the PATH");
    }
    this.table = left;
  }

  private static TableOptions leaveOut(TableOptions table, String group, String reason) {
    if (!table.of(group).isEmpty()) {
      System.err.printf(
          "benchmark: leaving out %s, because %s%n", TableOptions.words(table.of(group)), reason);
    }
    return table.without(group);
  }

  private static boolean isInstalled(String program) {
    return Machine.searchPath()
        .anyMatch(directory -> Files.isExecutable(directory.resolve(program)));
  }

  /** False if a turn has failed, a row lacks a round, or there was nothing to measure. */
  boolean run() throws Exception {
    List<Turn> turns = turns();
    if (turns.isEmpty()) {
      System.err.println("benchmark: no row is left to measure");
      return false;
    }
    System.err.println("benchmark: our JVMs have " + String.join(" ", options.jvm()));
    boolean good = true;
    for (int round = 1; round <= options.rounds(); round++) {
      results.beginRound(round);
      for (Turn turn : turns) {
        System.err.printf("benchmark: round %d of %d, %s%n", round, options.rounds(), turn.name());
        good &= turn.measurement().call();
      }
      Collections.reverse(turns);
    }
    results.beginRound(0);
    List<ObjectNode> rows = new TableRatios(results.lines(), options.rounds()).of(table);
    rows.forEach(results::add);
    rows.forEach(row -> System.err.println(TableRatios.text(row, options.rounds())));
    return good && rows.stream().allMatch(row -> row.path("rounds").asInt() == options.rounds());
  }

  /** The two sides of a row are close to each other. */
  private List<Turn> turns() {
    List<Turn> turns = new ArrayList<>();
    List<Row> beside = table.of("peers");
    if (!beside.isEmpty()) {
      table
          .peers()
          .forEach((name, command) -> turns.add(new Turn(name, () -> peer(name, command))));
    }
    List<Row> sixteen = table.of(Row.PARTITIONS_16.word());
    List<Row> ofOne = Stream.concat(beside.stream(), sixteen.stream()).toList();
    if (!ofOne.isEmpty()) {
      turns.add(turns.size() / 2, ours("1 partition", client(ofOne, 1)));
    }
    if (!sixteen.isEmpty()) {
      turns.add(ours("16 partitions", client(sixteen, 16)));
    }
    if (table.rows().contains(Row.PARTITIONS_1024)) {
      Options many = client(List.of(Row.PARTITIONS_1024), 1_024);
      turns.add(ours("1,024 partitions", many));
      turns.add(new Turn("1,024 plain persistent actors", () -> plainActors(many)));
    }
    if (!table.of("etcd").isEmpty()) {
      turns.add(new Turn("the key-value service and etcd", this::etcd));
    }
    if (table.rows().contains(Row.SPLIT)) {
      String line = "--scenario split --mebibytes %s --rate %s --measure %s";
      int quiet = Math.min(QUIET_SECONDS, options.measureSeconds());
      turns.add(ours("splits", part(line.formatted(options.mebibytes(), SPLIT_RATE, quiet))));
    }
    return turns;
  }

  private Turn ours(String name, Options part) {
    return new Turn(name, () -> Benchmark.ours(part, results));
  }

  private Options client(List<Row> rows, int partitions, String... more) {
    return part(
        "--mode client --cells %s --partitions %s --warm %s --measure %s"
            .formatted(
                windows(rows, PAYLOAD + ":"),
                partitions,
                options.warmSeconds(),
                options.measureSeconds()),
        more);
  }

  private static String windows(List<Row> rows, String prefix) {
    return rows.stream()
        .map(row -> prefix + row.window)
        .distinct()
        .collect(Collectors.joining(","));
  }

  /** Returns the options of one turn, which is a run of another scenario. */
  Options part(String line, String... more) {
    List<String> arguments = new ArrayList<>(List.of(line.split(" ", -1)));
    arguments.addAll(List.of(more));
    arguments.add("--prewarm=" + options.prewarmSeconds());
    if (!options.dataDir().toString().isEmpty()) {
      arguments.add("--data-dir=" + options.dataDir());
    }
    if (options.keep()) {
      arguments.add("--keep");
    }
    return OptionsParser.parse(arguments, options.jvm());
  }

  private boolean plainActors(Options part) throws Exception {
    return Benchmark.inNewDirectory(
        part,
        root -> {
          BenchmarkCluster cluster = new BenchmarkCluster(part, root, PlainServer.class);
          return new Benchmark.Run(
              new LoadScenario(part, cluster, results)::runPlainActors, cluster::close);
        });
  }

  private boolean peer(String name, String command) throws Exception {
    String line = Peer.command(client(table.of("peers"), 1, "--peer-command", command));
    return external(
        new ProcessBuilder("sh", "-c", line),
        printed -> {
          if (printed.has("kind")) {
            results.add(printed.put("peer", name));
          }
        });
  }

  /** The script lets the two systems take shorter turns, because neither spins while idle. */
  private boolean etcd() throws Exception {
    ProcessBuilder script =
        new ProcessBuilder(
            Path.of(System.getProperty("benchmark.bin", "examples/tools/bin"), "beside-etcd")
                .toString(),
            "--connections",
            windows(table.of("etcd"), ""),
            "--warm",
            Integer.toString(Math.max(1, options.prewarmSeconds())),
            "--measure",
            Integer.toString(options.measureSeconds()),
            "--port",
            Integer.toString(FreePorts.findBlock(12)));
    script.environment().put("JAVA_OPTS", String.join(" ", options.jvm()));
    return external(
        script,
        printed -> {
          JsonNode system = printed.path("system");
          printed.put("peer", system.asText()).put("kind", "service");
          results.add(printed.put("window", printed.path("connections").asInt()));
        });
  }

  /** Another program gets a directory on the same disk as our nodes. */
  private boolean external(ProcessBuilder program, Consumer<ObjectNode> lines) throws Exception {
    return Benchmark.inNewDirectory(
        options,
        root -> {
          program.environment().put("TMPDIR", root.toString());
          return new Benchmark.Run(
              () -> Peer.run(program, text -> results.parse(text).ifPresent(lines)), () -> {});
        });
  }
}

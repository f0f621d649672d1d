package org.raftactors.examples.benchmark;

import static org.raftactors.examples.benchmark.Bank.Operation.DEPOSIT;
import static org.raftactors.examples.benchmark.Bank.Operation.TRANSFER;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.raftactors.examples.benchmark.StateOptions.Case;

/** The key-value service on disk beside the service on the heap, and the goals of state on disk. */
final class StateScenario {

  private static final int CACHED_KEYS = 10_000;
  private static final int SPLIT_VALUE_BYTES = 1_024;
  private static final int REPETITIONS = 3;
  private static final int LARGE_PARTITIONS = 16;
  private static final int BUSY_WINDOW = 256;
  private static final int TRANSFER_WINDOW = 1_024;
  private static final int ACCOUNTS = 10_000;

  /** The rows, two snapshots, and the log back to the older snapshot. */
  private static final int DISK_FACTOR = 4;

  private final Options options;
  private final StateNodes nodes;
  private final Results results;

  StateScenario(Options options, StateNodes nodes, Results results) {
    this.options = options;
    this.nodes = nodes;
    this.results = results;
  }

  /** Returns true also if a goal is missed, because the measurement was made. */
  boolean run() throws Exception {
    long needed = (long) DISK_FACTOR * options.state().largeMebibytes();
    if (options.state().cases().contains(Case.LARGE) && nodes.freeMib() < needed) {
      throw new IllegalStateException(
          "--large-mebibytes %s needs %s MiB on disk, but only %s MiB are free"
              .formatted(options.state().largeMebibytes(), needed, nodes.freeMib()));
    }
    for (Case each : options.state().cases()) {
      if (each == Case.TRANSFERS) {
        transfers();
      } else {
        judge(each, measure(each, false), measure(each, true));
      }
    }
    return true;
  }

  private JsonNode measure(Case chosen, boolean onDisk) throws Exception {
    String state = onDisk ? "disk" : "heap";
    System.err.println("benchmark: the case " + chosen.word() + " with --state " + state);
    ObjectNode line = Results.line("state", options).put("case", chosen.word()).put("state", state);
    line.remove("groups");
    switch (chosen) {
      case RATES -> rates(onDisk, line);
      case SPLIT -> split(onDisk, line);
      case SLEEP -> sleep(onDisk, line);
      default -> large(onDisk, line);
    }
    results.add(line);
    return line;
  }

  private void judge(Case chosen, JsonNode heap, JsonNode disk) {
    switch (chosen) {
      case RATES -> {
        for (Cell cell : options.cells()) {
          for (String request : List.of("write", "read")) {
            String rate = "/" + nameOf(cell) + "/" + request + "/ops_s";
            double share = ratio(disk.at(rate), heap.at(rate));
            goal(request + "_rate_to_heap " + nameOf(cell), share, ">= 0.5", share >= 0.5);
          }
        }
      }
      case SPLIT -> {
        below("staying_wait_ms", disk.path("staying_wait_ms").asDouble(), 100);
        atMost("moving_wait_to_heap", disk.path("moving_wait_ms"), heap.path("moving_wait_ms"), 2);
      }
      case SLEEP ->
          below(
              "sleeping_heap_to_heap",
              ratio(disk.path("live_heap_mb"), heap.path("live_heap_mb")),
              1.2);
      default -> {
        below("peak_resident_mb", disk.path("peak_resident_mb").asDouble(), 1_024);
        atMost("ready_to_empty", disk.path("ready_ms"), disk.path("empty_ready_ms"), 1.5);
        atMost(
            "write_time_to_tenth", disk.at("/all/write/p50_us"), disk.at("/tenth/write/p50_us"), 2);
        atMost(
            "write_time_at_rest_to_tenth",
            disk.at("/all/at_rest/write/p50_us"),
            disk.at("/tenth/at_rest/write/p50_us"),
            2);
        atMost(
            "live_heap_to_tenth", disk.at("/all/live_heap_mb"), disk.at("/tenth/live_heap_mb"), 2);
      }
    }
  }

  private void rates(boolean onDisk, ObjectNode line) throws Exception {
    nodes.create(onDisk, 3, 4);
    int first = options.cells().get(0).payload();
    nodes.ask("fill", 0, CACHED_KEYS, first);
    nodes.ask("write", CACHED_KEYS, first, BUSY_WINDOW, options.prewarmSeconds() * 2 / 3);
    nodes.ask("read", CACHED_KEYS, first, BUSY_WINDOW, options.prewarmSeconds() / 3);
    for (Cell cell : options.cells()) {
      nodes.ask("fill", 0, CACHED_KEYS, cell.payload());
      ObjectNode figures = line.putObject(nameOf(cell));
      for (String request : List.of("write", "read")) {
        figures.set(request, warmed(request, CACHED_KEYS, cell.payload(), cell.window()));
      }
    }
  }

  /** Compares transfers with deposits in turns, because the machine's speed changes. */
  private void transfers() throws Exception {
    System.err.println("benchmark: the case transfers");
    String partitions = "-Draft-actors.node.partitions=" + LARGE_PARTITIONS;
    WalletCluster wallet = new WalletCluster(options, nodes, Results.OURS, partitions);
    wallet.start();
    wallet.openUpTo(ACCOUNTS);
    wallet.load(DEPOSIT, ACCOUNTS, TRANSFER_WINDOW, options.prewarmSeconds() / 4);
    wallet.credits(ACCOUNTS, options.prewarmSeconds() / 4);
    wallet.load(TRANSFER, ACCOUNTS, TRANSFER_WINDOW, options.prewarmSeconds() / 2);
    List<JsonNode> rounds = new ArrayList<>();
    for (int i = 0; i < REPETITIONS; i++) {
      JsonNode deposits = wallet.load(DEPOSIT, ACCOUNTS, TRANSFER_WINDOW, options.measureSeconds());
      ObjectNode transfers =
          wallet.load(TRANSFER, ACCOUNTS, TRANSFER_WINDOW, options.measureSeconds());
      transfers.set("seconds_to_last_credit", transfers.path("seconds"));
      JsonNode write = wallet.load(DEPOSIT, ACCOUNTS, 1, options.warmSeconds());
      JsonNode credit = wallet.credits(ACCOUNTS, options.warmSeconds());
      ObjectNode round = Results.line("state", options).put("case", Case.TRANSFERS.word());
      round.put("groups", LARGE_PARTITIONS).put("state", "disk");
      round.setAll(
          Map.of("deposits", deposits, "transfers", transfers, "write", write, "credit", credit));
      results.add(round);
      rounds.add(round);
    }
    double rate = medianRatio(rounds, "/transfers/ops_s", "/deposits/ops_s");
    goal("transfer_rate_to_deposits", rate, ">= 0.25", rate >= 0.25);
    double time = medianRatio(rounds, "/credit/p50_us", "/write/p50_us");
    goal("credit_time_to_write", time, "<= 3.0", time <= 3);
  }

  private static double medianRatio(List<JsonNode> rounds, String figure, String base) {
    return rounds.stream()
        .map(round -> ratio(round.at(figure), round.at(base)))
        .sorted()
        .toList()
        .get(REPETITIONS / 2);
  }

  private JsonNode warmed(String request, int keys, int bytes, int window) throws Exception {
    nodes.ask(request, keys, bytes, window, options.warmSeconds());
    return nodes.ask(request, keys, bytes, window, options.measureSeconds());
  }

  private void split(boolean onDisk, ObjectNode line) throws Exception {
    long mergeLimit = 2L * options.mebibytes() + 256;
    nodes.create(onDisk, 3, 1, "-Draft-actors.reshaping.merge-max-bytes=" + mergeLimit + "MiB");
    int keys = options.mebibytes() * 1_024;
    nodes.ask("fill", 0, keys, SPLIT_VALUE_BYTES);
    nodes.ask("quiet", options.rate(), options.measureSeconds());
    JsonNode quiet = nodes.ask("quiet", options.rate(), options.warmSeconds());
    List<JsonNode> splits = new ArrayList<>();
    for (int i = 0; i < REPETITIONS; i++) {
      if (i > 0) {
        nodes.ask("merge");
        nodes.ask("quiet", options.rate(), options.warmSeconds());
      }
      splits.add(
          nodes
              .ask("split", options.rate())
              .retain("seconds", "staying_wait_ms", "moving_wait_ms"));
    }
    nodes.ask("read", keys, SPLIT_VALUE_BYTES, BUSY_WINDOW, 1);
    line.put("mebibytes", options.mebibytes())
        .put("quiet_wait_ms", quiet.path("staying_wait_ms").asLong())
        .put("staying_wait_ms", Results.median(splits, "staying_wait_ms"))
        .put("moving_wait_ms", Results.median(splits, "moving_wait_ms"))
        .putArray("splits")
        .addAll(splits);
  }

  private void sleep(boolean onDisk, ObjectNode line) throws Exception {
    nodes.create(onDisk, 1, options.partitions());
    nodes.ask("sleep");
    line.put("groups", options.partitions()).setAll(nodes.ask("heap"));
  }

  /** The heap could not hold all the data, so that service stops at a tenth. */
  private void large(boolean onDisk, ObjectNode line) throws Exception {
    StateOptions sizes = options.state();
    int keys = Math.toIntExact(((long) sizes.largeMebibytes() << 20) / sizes.valueBytes());
    long heapMib = onDisk ? 256 : 256 + keys / 10 * (3L * sizes.valueBytes() + 512) / (1 << 20);
    nodes.create(onDisk, 1, LARGE_PARTITIONS, "-Xmx" + heapMib + "m");
    nodes.ask("answer");
    line.put("max_heap_mb", heapMib).put("empty_ready_ms", ready());
    line.set("tenth", grow(0, keys / 10));
    if (onDisk) {
      line.set("all", grow(keys / 10, keys));
    }
    long resident = nodes.peakResidentMib();
    line.put("ready_ms", ready());
    nodes.ask("read", onDisk ? keys : keys / 10, sizes.valueBytes(), BUSY_WINDOW, 1);
    line.put("peak_resident_mb", Math.max(resident, nodes.peakResidentMib()));
  }

  private ObjectNode grow(int from, int to) throws Exception {
    int bytes = options.state().valueBytes();
    ObjectNode figures =
        JsonNodeFactory.instance.objectNode().put("mebibytes", ((long) to * bytes) >> 20);
    double seconds = 0;
    for (int part = 0; part < 10; part++) {
      long end = from + (to - from) * (part + 1L) / 10;
      long start = from + (to - from) * (long) part / 10;
      seconds += nodes.ask("fill", start, end, bytes).path("seconds").asDouble();
      System.err.printf(Locale.ROOT, "benchmark: %d MiB are written%n", (end * bytes) >> 20);
    }
    figures.put("fill_s", Results.thousandths(seconds));
    figures.set("read", warmed("read", to, bytes, BUSY_WINDOW));
    figures.set("write", warmed("write", to, bytes, 1));
    ObjectNode atRest = figures.putObject("at_rest").put("after_s", nodes.awaitRest());
    atRest.set("read", warmed("read", to, bytes, BUSY_WINDOW));
    atRest.set("write", warmed("write", to, bytes, 1));
    figures.setAll(nodes.ask("heap"));
    return figures.put("rows_mb", nodes.diskMib("state")).put("disk_mb", nodes.diskMib(""));
  }

  /** Returns the median time of several starts. */
  private long ready() throws Exception {
    List<Long> millis = new ArrayList<>();
    for (int i = 0; i < REPETITIONS; i++) {
      millis.add(nodes.restart());
    }
    return millis.stream().sorted().toList().get(REPETITIONS / 2);
  }

  private static String nameOf(Cell cell) {
    return cell.payload() + ":" + cell.window();
  }

  private static double ratio(JsonNode figure, JsonNode base) {
    return figure.asDouble() / base.asDouble();
  }

  private void below(String name, double value, double limit) {
    goal(name, value, "< " + limit, value >= 0 && value < limit);
  }

  private void atMost(String name, JsonNode figure, JsonNode base, double limit) {
    double value = ratio(figure, base);
    goal(name, value, "<= " + limit, value <= limit);
  }

  private void goal(String name, double value, String rule, boolean isMet) {
    ObjectNode line = Results.line("goal", options).retain("ts", "peer", "kind");
    results.add(
        line.put("figure", name)
            .put("value", Results.thousandths(value))
            .put("goal", rule)
            .put("met", isMet));
  }
}

package org.raftactors.examples.benchmark;

import static org.raftactors.examples.benchmark.Results.highest;
import static org.raftactors.examples.benchmark.Results.sum;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/** Three processes of the first service. They share each load, and the first makes a lone one. */
final class WalletCluster implements Bank {

  static final String ROCKSDB_LOG = "rocksdb-log";

  static final String FORGETTING = "forgetting";

  private static final int NODES = 3;
  private static final int BUSY = 1_024;
  private static final int FILL_SECONDS = 5;
  private static final int CREDIT_SECONDS = 300;

  private final Options options;
  private final StateNodes nodes;
  private final String name;
  private final List<String> settings;
  private int opened;
  private long storedIds;
  private long paidIn;

  /**
   * Prepares a cluster whose settings, each written as {@code -Dkey=value}, win over the wallet's.
   */
  WalletCluster(Options options, StateNodes nodes, String name, String... settings) {
    this.options = options;
    this.nodes = nodes;
    this.name = name;
    this.settings = List.of(settings);
  }

  static WalletCluster withRocksDbLog(Options options, StateNodes nodes) {
    String form = "-Draft-actors.persistence.rocksdb.store.log-form=rocksdb";
    return new WalletCluster(options, nodes, ROCKSDB_LOG, form);
  }

  static WalletCluster withForgetting(Options options, StateNodes nodes) {
    String soon = "-Draft-actors.background-work.forget-pairs-after=1s";
    return new WalletCluster(options, nodes, FORGETTING, soon);
  }

  void start() throws Exception {
    List<String> jvm = new ArrayList<>(settings);
    jvm.add("-D" + WalletServer.ACCOUNTS + "=" + options.wallet().accounts());
    nodes.create(WalletServer.class, true, NODES, options.partitions(), jvm.toArray(String[]::new));
  }

  void stop() {
    nodes.kill();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void openUpTo(int accounts) throws Exception {
    long done = sum(visit("open", opened, accounts), "done");
    opened = accounts;
    storedIds += done;
    paidIn += done * OPENING_CENTS;
  }

  @Override
  public void fillUpTo(int ids, int accounts) throws Exception {
    while (storedIds < ids) {
      JsonNode figures = load(Operation.DEPOSIT, accounts, BUSY, FILL_SECONDS);
      System.err.println("benchmark: filling " + figures);
    }
  }

  /** Small and large batches of each operation take turns, so that all their code gets hot. */
  @Override
  public void prewarm(int accounts, int seconds) throws Exception {
    LongPredicate inTime = Callers.during(seconds);
    List<Operation> all = List.of(Operation.values());
    for (int i = 0; inTime.test(i); i++) {
      load(all.get(i % all.size()), accounts, i % 2 == 0 ? 6 : 256, 1);
    }
  }

  @Override
  public ObjectNode measure(Operation operation, int accounts, int window, int seconds)
      throws Exception {
    load(operation, accounts, window, options.warmSeconds());
    ObjectNode figures = load(operation, accounts, window, seconds);
    Machine.awaitIdle(nodes::cpuSeconds, Duration.ofSeconds(options.measureSeconds()));
    return figures;
  }

  /** Makes one transfer at a time, and measures the time until a read shows its credit. */
  ObjectNode credits(int accounts, int seconds) throws Exception {
    return nodes
        .ask("credit", 1, seconds, 0, accounts)
        .retain("seconds", "ops_s", "p50_us", "p99_us", "errors");
  }

  ObjectNode load(Operation operation, int accounts, int window, int seconds) throws Exception {
    String word = operation.name().toLowerCase(Locale.ROOT);
    List<JsonNode> before = nodes.askEach(i -> List.of("costs"));
    double cpu = nodes.cpuSeconds();
    long start = System.nanoTime();
    List<JsonNode> parts =
        nodes.askEach(i -> List.of(word, (window + NODES - 1 - i) / NODES, seconds, 0, accounts));
    if (operation == Operation.TRANSFER) {
      awaitCredits();
    }
    double took = (System.nanoTime() - start) / 1e9;
    long done = sum(parts, "done");
    storedIds += operation == Operation.READ ? 0 : done;
    paidIn += operation == Operation.DEPOSIT ? done : 0;
    ObjectNode figures = JsonNodeFactory.instance.objectNode();
    figures
        .put("ops_s", Results.thousandths(done / took))
        .put("seconds", Results.thousandths(took))
        .put("p50_us", highest(parts, "p50_us"))
        .put("p99_us", highest(parts, "p99_us"))
        .put("cpu_us", Math.round(1e6 * (nodes.cpuSeconds() - cpu) / Math.max(1, done)))
        .put("errors", sum(parts, "errors"))
        .put("ids", storedIds);
    List<JsonNode> after = nodes.askEach(i -> List.of("costs"));
    after
        .get(0)
        .fieldNames()
        .forEachRemaining(
            cost ->
                figures.put(
                    cost,
                    Results.thousandths(
                        (double) (sum(after, cost) - sum(before, cost)) / Math.max(1, done))));
    parts.stream()
        .filter(part -> part.has(Callers.FIRST_ERROR))
        .findFirst()
        .ifPresent(part -> figures.set(Callers.FIRST_ERROR, part.get(Callers.FIRST_ERROR)));
    return figures;
  }

  /** A message leaves the backlog only after its credit has been committed. */
  private void awaitCredits() throws Exception {
    LongPredicate inTime = Callers.during(CREDIT_SECONDS);
    do {
      if (!inTime.test(0)) {
        throw new IllegalStateException("credits are missing after " + CREDIT_SECONDS + " s");
      }
      TimeUnit.MILLISECONDS.sleep(10);
    } while (sum(nodes.askEach(i -> List.of("backlog")), "messages") > 0);
  }

  /** Counts again after a difference, since a partition reports no backlog during an election. */
  @Override
  public long missingCents() throws Exception {
    if (sum(visit("audit", 0, opened), "sum") == paidIn) {
      return 0;
    }
    awaitCredits();
    return paidIn - sum(visit("audit", 0, opened), "sum");
  }

  /** Sends one request for each account of a range. */
  private List<JsonNode> visit(String word, int from, int to) throws Exception {
    long size = (long) to - from;
    return nodes.askEach(
        i ->
            List.of(word, BUSY / NODES, 0, from + size * i / NODES, from + size * (i + 1) / NODES));
  }
}

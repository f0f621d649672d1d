package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/** Processes that obey {@link Work}, and the money that their answers imply. */
final class FeatureCluster {

  private static final int BUSY = 1_024;
  private static final int DELIVERY_SECONDS = 120;
  private static final int AUDIT_SECONDS = 10;

  private final StateNodes nodes;
  private final int accounts;
  private final Map<String, Long> expected;

  FeatureCluster(StateNodes nodes, int accounts) {
    this(nodes, accounts, new HashMap<>());
  }

  private FeatureCluster(StateNodes nodes, int accounts, Map<String, Long> expected) {
    this.nodes = nodes;
    this.accounts = accounts;
    this.expected = expected;
  }

  /** Returns other processes that move the money of this cluster. */
  FeatureCluster withCallers(StateNodes others) {
    return new FeatureCluster(others, accounts, expected);
  }

  StateNodes nodes() {
    return nodes;
  }

  /** Lets all processes share a load. A lone caller runs beside the leader of the first key. */
  ObjectNode load(Work work) throws Exception {
    return work.window() == 1 ? loadFrom(leaderOf(work.application()), work) : loadFromAll(work);
  }

  ObjectNode loadFrom(int process, Work work) throws Exception {
    return timed(work, () -> List.of(nodes.askOne(process, work.words())));
  }

  ObjectNode loadFromAll(Work work) throws Exception {
    return timed(work, () -> nodes.askEach(i -> work.share(i, nodes.pids().size()).words()));
  }

  int leaderOf(String application) throws Exception {
    if (nodes.pids().size() == 1) {
      return 0;
    }
    List<JsonNode> answers = nodes.askEach(_ -> List.of("leads", application));
    return IntStream.range(0, answers.size())
        .filter(i -> answers.get(i).path("leads").asBoolean())
        .findFirst()
        .orElse(0);
  }

  private ObjectNode timed(Work work, Callable<List<JsonNode>> load) throws Exception {
    double cpu = nodes.cpuSeconds();
    List<JsonNode> parts = load.call();
    long done = Results.sum(parts, "done");
    double seconds =
        parts.stream().mapToDouble(it -> it.path("seconds").asDouble()).max().orElseThrow();
    ObjectNode figures =
        Results.figures()
            .put("done", done)
            .put("seconds", seconds)
            .put("ops_s", Results.thousandths(done / seconds))
            .put("cpu_us", Math.round(1e6 * (nodes.cpuSeconds() - cpu) / Math.max(1, done)))
            .put("errors", Results.sum(parts, "errors"))
            .put("sum", Results.sum(parts, "sum"));
    for (String figure : List.of("p50_us", "p99_us", "max_us", "began_ms")) {
      figures.put(figure, Results.highest(parts, figure));
    }
    parts.stream()
        .filter(part -> part.has(Callers.FIRST_ERROR))
        .findFirst()
        .ifPresent(part -> figures.set(Callers.FIRST_ERROR, part.get(Callers.FIRST_ERROR)));
    if (!work.what().equals("audit")) {
      count(work.application(), figures);
    }
    return figures;
  }

  /** Notes the money that the writes of a turn have moved. */
  void count(String application, ObjectNode figures) {
    expected.merge(application, figures.remove("sum").asLong(), Long::sum);
  }

  /**
   * Runs a load in which each request leads to a credit, an outcome or a due command. The time of
   * the rate ends with the last of those.
   */
  ObjectNode loadUntilDelivered(Work work) throws Exception {
    nodes.askEach(_ -> List.of("reset"));
    ObjectNode figures = load(work);
    long done = figures.path("done").asLong();
    LongPredicate inTime = Callers.during(DELIVERY_SECONDS);
    List<JsonNode> parts = nodes.askEach(_ -> List.of("deliveries"));
    while (Results.sum(parts, "count") < done) {
      if (!inTime.test(0)) {
        throw new IllegalStateException(
            "only %s of %s deliveries came within %s s"
                .formatted(Results.sum(parts, "count"), done, DELIVERY_SECONDS));
      }
      TimeUnit.MILLISECONDS.sleep(50);
      parts = nodes.askEach(_ -> List.of("deliveries"));
    }
    long repeated = Results.sum(parts, "count") - done;
    if (repeated > 0) { // A new leader runs again what the old leader has not committed.
      figures.put(
          FeatureRow.REMARK, repeated + " deliveries ran twice, so the time may end early.");
    }
    for (Deliveries.Kind kind : Deliveries.Kind.values()) {
      figures.put(Deliveries.delayOf(kind), Results.highest(parts, Deliveries.delayOf(kind)));
    }
    long last = Results.highest(parts, "last_ms");
    double seconds =
        Math.max(
            figures.path("seconds").asDouble(), (last - figures.path("began_ms").asLong()) / 1e3);
    return figures.put("last_ms", last).put("ops_s", Results.thousandths(done / seconds));
  }

  /** Sends one request to each of the first keys. */
  ObjectNode visit(String application, String what, long size, int window, int keys)
      throws Exception {
    return loadFromAll(new Work(application, what, size, window, 0, 0, keys));
  }

  /** Throws unless the balances of an application are what the answers imply. */
  void audit(String application) throws Exception {
    LongPredicate inTime = Callers.during(AUDIT_SECONDS);
    long implied = expected.getOrDefault(application, 0L);
    long found;
    do { // The last deliveries may still be on their way into the log.
      found = visit(application, "audit", 0, BUSY, accounts).path("sum").asLong();
    } while (found != implied && inTime.test(0));
    if (found != implied) {
      throw new IllegalStateException(
          "the weighted sum of the balances in %s is %s instead of %s"
              .formatted(application, found, implied));
    }
  }
}

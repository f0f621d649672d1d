package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Finds the peak with a closed loop, and then offers multiples of it, one after the other without a
 * break. Each step is a line of kind "overload", with the figures of each of its seconds.
 *
 * <p>A step offers its rate regardless of the answers. Its line has {@code share_of_peak}, {@code
 * elections} and {@code live_heap_mb}. The load is generated in the leader's JVM, so it competes
 * with the nodes for processors. The option {@code --mode session} uses a session, and {@code
 * --apply-micros 2000 --cells 256:128} measures a slow state machine.
 */
final class OverloadScenario {

  /** The last step shows how soon the cluster is at rest again. */
  private static final double[] TIMES_PEAK = {0.5, 1, 2, 4, 0.5};

  private final ObjectMapper json = new ObjectMapper();
  private final Options options;
  private final BenchmarkCluster cluster;
  private final Results results;

  OverloadScenario(Options options, BenchmarkCluster cluster, Results results) {
    this.options = options;
    this.cluster = cluster;
    this.results = results;
  }

  /** False if no peak was found, or the replicas do not agree in the end. */
  boolean run() throws Exception {
    if (!new LoadScenario(options, cluster, results).run()) {
      return false;
    }
    List<JsonNode> lines = results.lines();
    long peak = Math.max(1, lines.get(lines.size() - 1).path("ops_s").asLong());
    for (double times : TIMES_PEAK) {
      ObjectNode line = step(times, peak);
      results.add(line);
      peak = Math.max(peak, line.path("ops_s").asLong()); // larger batches may do better
    }
    offer(0);
    return cluster.replicasAgree();
  }

  private ObjectNode step(double times, long peak) throws Exception {
    long terms = terms();
    offer(times * peak);
    outcomes(); // those between two steps count for neither
    List<JsonNode> seconds = new ArrayList<>();
    for (int i = 0; i < options.measureSeconds(); i++) {
      TimeUnit.SECONDS.sleep(1);
      seconds.add(outcomes());
    }
    ObjectNode line =
        Results.line("overload", options)
            .put("payload", options.cells().get(0).payload())
            .put("apply_us", options.applyMicros())
            .put("times_peak", times)
            .put("peak_ops_s", peak);
    for (String name : List.of("offered_s", "ops_s", "overloaded_s")) {
      line.put(name, each(seconds, name).sum() / seconds.size());
    }
    line.put("share_of_peak", Results.thousandths(line.path("ops_s").asDouble() / peak))
        .put("errors", each(seconds, "errors").sum())
        .put("elections", terms() - terms);
    cluster.residentMib().forEach(line.putArray("rss_mb")::add);
    ArrayNode heap = line.putArray("live_heap_mb");
    for (ServerProcess node : cluster.nodes()) {
      heap.add(Long.parseLong(node.ask("heap", "heap", 60).get(1)));
    }
    line.putArray("seconds").addAll(seconds);
    return line;
  }

  private static LongStream each(List<JsonNode> seconds, String name) {
    return seconds.stream().mapToLong(second -> second.path(name).asLong());
  }

  private void offer(double rate) throws Exception {
    cluster.generator().send("offer " + options.cells().get(0).payload() + " " + rate);
  }

  private JsonNode outcomes() throws Exception {
    cluster.generator().send("outcomes");
    return json.readTree(cluster.generator().awaitText("outcomes", 60));
  }

  private long terms() throws Exception {
    return Long.parseLong(cluster.generator().ask("terms", "terms", 60).get(1));
  }
}

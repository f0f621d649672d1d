package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Splits and merges a large partition, or lets a fourth node take its share, while a session on the
 * first node writes to all partitions. A quiet time before each gives the latency to compare with.
 */
final class ElasticScenario {

  private static final int SECONDS = 3_600;
  private static final int SPLITS = 5;
  private static final int VALUE_BYTES = 1_024;

  private final Options options;
  private final BenchmarkCluster cluster;
  private final Results results;
  private final ServerProcess first;
  private boolean good = true;

  ElasticScenario(Options options, BenchmarkCluster cluster, Results results) {
    this.options = options;
    this.cluster = cluster;
    this.results = results;
    this.first = cluster.nodes().get(0);
  }

  boolean split() throws Exception {
    awaitReady();
    require(
        first,
        "fill-first " + ((long) options.mebibytes() << 20) / VALUE_BYTES + " " + VALUE_BYTES);
    snapshotAll(); // a state of this size has had snapshots, and their code is compiled
    quiet(options.prewarmSeconds());
    for (int i = 0; i < SPLITS; i++) {
      results.add(quiet(options.measureSeconds()));
      results.add(measure("split"));
      results.add(measure("merge"));
    }
    require(first, "check");
    return good;
  }

  boolean join() throws Exception {
    awaitReady();
    snapshotAll(); // the log then begins behind it, and the new node needs the next one
    require(first, "fill-all " + options.mebibytes() + " " + Ballast.SHARED_BYTES);
    snapshotAll();
    quiet(options.prewarmSeconds());
    results.add(quiet(options.measureSeconds()));
    long configured = Long.parseLong(cluster.join().await("ready", SECONDS).get(1));
    ObjectNode line = measure("join");
    results.add(
        line.put(
                "mb_s",
                Results.thousandths(line.get("moved_mb").asLong() / line.get("seconds").asDouble()))
            .put(
                "configured_mb_s_of_each_sender",
                Results.thousandths(configured / (double) (1 << 20))));
    require(first, "check");
    return good;
  }

  private void awaitReady() throws InterruptedException {
    for (ServerProcess node : cluster.nodes()) {
      node.await("ready", SECONDS);
    }
  }

  private void snapshotAll() throws InterruptedException {
    for (ServerProcess node : cluster.nodes()) {
      require(node, "snapshot");
    }
  }

  private static void require(ServerProcess node, String command) throws InterruptedException {
    System.err.println("benchmark: " + command);
    if (!Boolean.parseBoolean(node.ask(command, "done", SECONDS).get(1))) {
      throw new IllegalStateException("'" + command + "' has failed for some keys");
    }
  }

  private ObjectNode quiet(int seconds) throws Exception {
    return measure("quiet", options.rate() + " " + seconds);
  }

  private ObjectNode measure(String kind) throws Exception {
    return measure(kind, Long.toString(options.rate()));
  }

  private ObjectNode measure(String kind, String arguments) throws Exception {
    first.send(kind + " " + arguments);
    String figures = first.awaitText("done", 2 * SECONDS);
    ObjectNode line =
        Results.line(kind, options)
            .put("state_mb", options.mebibytes())
            .put("rate", options.rate());
    line.setAll((ObjectNode) new ObjectMapper().readTree(figures));
    good &= line.get("errors").asLong() == 0;
    return line;
  }
}

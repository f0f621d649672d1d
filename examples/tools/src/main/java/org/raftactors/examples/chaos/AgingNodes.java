package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Locale;
import java.util.Map;

/** Starts, deploys and measures the nodes of an aging run. Only one thread may restart nodes. */
final class AgingNodes {

  private static final int NOBODY = -1;

  private final ChaosCluster cluster;
  private final Waiting waiting;
  private final Findings findings;

  /** The node that gets no requests, as if a load balancer had found that it is not ready. */
  private volatile int absent = NOBODY;

  AgingNodes(ChaosCluster cluster, Waiting waiting, Findings findings) {
    this.cluster = cluster;
    this.waiting = waiting;
    this.findings = findings;
  }

  void start() throws IOException, InterruptedException, Chaos.NotStarted {
    for (Place place : cluster.places()) {
      Files.writeString(place.buildFile(), "0");
    }
    cluster.startAll();
    if (!waiting.until("all nodes to be ready", cluster::allReady)) {
      throw new Chaos.NotStarted();
    }
  }

  boolean serves(int node) {
    return node != absent;
  }

  long deploy(int node, int build) throws IOException, InterruptedException {
    absent = node;
    Strike.Effect ended = cluster.nodes().get(node).terminate();
    Files.writeString(cluster.places().get(node).buildFile(), Integer.toString(build));
    return startAgain(node, ended);
  }

  long kill(int node) throws IOException, InterruptedException {
    Strike.Effect ended = cluster.nodes().get(node).kill();
    absent = node;
    return startAgain(node, ended);
  }

  /** Returns the milliseconds from the launch of the process until the node is ready. */
  private long startAgain(int number, Strike.Effect ended)
      throws IOException, InterruptedException {
    ChaosNode node = cluster.nodes().get(number);
    if (!ended.took()) {
      findings.violation(node + " has ended by itself");
    }
    Clock clock = new Clock(0);
    node.mayRun();
    waiting.require(node + " to be ready", () -> cluster.isReady(node));
    long millis = clock.nowMillis();
    absent = NOBODY;
    System.err.printf(
        "chaos: %s, and was ready with build %s after %d ms%n",
        ended.text(), Files.readString(cluster.places().get(number).buildFile()), millis);
    return millis;
  }

  void sample(AgingSamples samples) throws IOException {
    for (Place place : cluster.places()) {
      Map<String, Long> values = AgingSamples.disk(place.home());
      ask(place, "process")
          .lines()
          .map(line -> line.split(" ", -1))
          .forEach(words -> values.put(words[0], Long.valueOf(words[1])));
      samples.add(cluster.nodes().get(place.number()).toString(), values);
    }
  }

  String ask(Place place, String what) {
    if (place.number() == absent) {
      return "";
    }
    try (HttpConnection connection = new HttpConnection(place)) {
      var answer = connection.send("GET /-/" + what, "");
      return answer.status() == 200 ? answer.text() : "";
    }
  }

  /** Judges the logs of the nodes, and begins the last line of the run. */
  ObjectNode verdict(ChaosOptions options) throws IOException {
    NodeLogs.judgeUndamaged(cluster.nodes(), findings);
    return JsonNodeFactory.instance
        .objectNode()
        .put("verdict", findings.verdict().name().toLowerCase(Locale.ROOT))
        .put("seed", options.seed())
        .put("seconds", options.seconds())
        .put("violations", findings.violations().size());
  }
}

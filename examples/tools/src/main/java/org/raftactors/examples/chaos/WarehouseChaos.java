package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.raftactors.examples.process.NodeClient;
import org.raftactors.examples.process.Reply;

/**
 * One run that ages a cluster of the warehouse, with deployments and a suspended key. The stock and
 * the read model must be exact, the live state must level off, and deleted orders must vanish.
 *
 * <p>Each order has two articles. About half of the orders are paid, 30 % expire, 10 % are
 * cancelled and 10 % are sold out. Each order is then deleted, and one key in ten is used again
 * later. The times scale with {@code --seconds}. In an hour, {@code forget-pairs-after} is one
 * minute, orders expire after two minutes, and request ids after three. A rolling deployment comes
 * every 15 minutes, and the node {@code n3} skips the second and the third.
 *
 * <p>After six minutes, one article gets a message that takes 12 s, while {@code command-timeout}
 * is 5 s. So that key is suspended again and again, and one order in a hundred waits for it. After
 * 18 more minutes, the runner finds the key with {@code explain}, and resumes it with more time.
 *
 * <p>The run checks these promises:
 *
 * <ul>
 *   <li><b>The stock is exact.</b> After the load, no article holds units for an order, and exactly
 *       the confirmed payments were shipped.
 *   <li><b>The read model is exact.</b> It must show each order's final status before that order is
 *       deleted. The whole table is compared before and after the last orders are deleted.
 *   <li><b>Only the bad key is suspended.</b> Each sample asks {@code explain}.
 *   <li><b>The live state levels off.</b> Its median may rise by 10 % from the second third to the
 *       last. A run below 600 seconds skips this check.
 *   <li><b>Deleted orders leave nothing.</b> In the end, a backup names no order, and is at most 16
 *       KiB larger than before the load.
 * </ul>
 *
 * <p>The <i>live state</i> is the size of a backup, which the runner takes every minute and notes
 * in {@code samples.csv}.
 *
 * <p>The run reports the heap, threads, files and disk of {@code n3}, but does not judge them. It
 * keeps the logs short, because a backup also lists the entries without effect that are still in
 * the log.
 *
 * <p>Forgetting falls behind while an overload causes constant elections, and catches up
 * afterwards.
 */
final class WarehouseChaos {

  /** This node gets only the first and the last deployment, because a restart hides leaks. */
  private static final int ELDER = 2;

  private static final String CLUSTER = "cluster";

  private final ChaosOptions options;
  private final ChaosCluster cluster;
  private final Path root;
  private final WarehousePlan plan;
  private final Waiting waiting;
  private final AgingNodes nodes;
  private final Findings findings = new Findings();
  private final NodeClient operator = new NodeClient();
  private final ObjectNode figures = JsonNodeFactory.instance.objectNode();

  WarehouseChaos(ChaosOptions options, ChaosCluster cluster, Path root) {
    this.options = options;
    this.cluster = cluster;
    this.root = root;
    this.plan = new WarehousePlan(options.seconds());
    this.waiting = new Waiting(options.patienceSeconds());
    this.nodes = new AgingNodes(cluster, waiting, findings);
  }

  Chaos.Result run() throws IOException, InterruptedException, Chaos.NotStarted {
    try (var readModel = new OrdersDatabase(root);
        var client = new WarehouseClient(options, cluster.places(), nodes::serves);
        var load = new WarehouseLoad(options, client, readModel, findings)) {
      nodes.start();
      try {
        load.fillStock();
        LiveState before = measure("beforeTheLoad");
        age(load);
        load.checkExactness("after the load");
        if (measure("afterTheLoad").orders() == 0) {
          findings.doubt("the backup names no order, so it cannot show what orders leave");
        }
        figures.put("lastOrders", load.deleteRest());
        awaitForgetting(before);
        load.checkExactness("after the last deletions");
      } catch (ExecutionException | IllegalStateException e) {
        findings.violation("the run ended early: " + e.getMessage());
      }
      ObjectNode line = nodes.verdict(options);
      load.report(line);
      return Chaos.Result.of(findings, line.put("allLevelsJudged", plan.isFull()).setAll(figures));
    }
  }

  private void age(WarehouseLoad load)
      throws IOException, InterruptedException, ExecutionException {
    Clock clock = new Clock(0);
    AgingSamples samples = new AgingSamples(root.resolve("samples.csv"), clock);
    ExecutorService helpers = Executors.newFixedThreadPool(2);
    try {
      load.start();
      Future<?> sampling = helpers.submit(() -> sampleAll(load, samples, clock));
      Future<Long> badKey = helpers.submit(() -> suspendAndResume(load, clock));
      for (int build = 1; build <= plan.deployments(); build++) {
        waiting.pass(plan.seconds() * 1_000L * build / plan.deployments() - clock.nowMillis());
        for (int node = 0; node < options.nodes(); node++) {
          if (node != ELDER || build == 1 || build == plan.deployments()) {
            samples.add(CLUSTER, Map.of("start/millis", nodes.deploy(node, build)));
          }
        }
      }
      sampling.get();
      figures.put("badKeySeconds", badKey.get() / 1_000);
      load.stop();
    } finally {
      helpers.shutdownNow();
    }
    List<Long> sizes = samples.of(CLUSTER, Measure.STATE);
    Measure.STATE.judge("the live state", sizes, plan.isFull(), findings);
    ObjectNode levels = figures.putObject("levels");
    Measure.report(Measure.STATE.label(), sizes, levels);
    String elder = cluster.nodes().get(ELDER).toString();
    for (Measure measure : List.of(Measure.HEAP, Measure.THREADS, Measure.FILES, Measure.DISK)) {
      Measure.report(elder + "." + measure.label(), samples.of(elder, measure), levels);
    }
  }

  /** Returns the number of samples. */
  private long sampleAll(WarehouseLoad load, AgingSamples samples, Clock clock)
      throws IOException, InterruptedException {
    long rounds = plan.seconds() * 1_000L / plan.periodMillis();
    for (long round = 0; round < rounds; round++) {
      waiting.pass((2 * round + 1) * plan.periodMillis() / 2 - clock.nowMillis());
      LiveState state = liveState();
      List<JsonNode> suspensions = suspensions();
      samples.add(
          CLUSTER,
          Map.of(
              Measure.STATE.label(),
              state.bytes(),
              "orders/named",
              state.orders(),
              "orders/unfinished",
              load.unfinished(),
              "suspended",
              (long) suspensions.size()));
      nodes.sample(samples);
      findings.violations(
          "a healthy key is suspended",
          suspensions.stream().filter(each -> !isOfBadKey(each)).map(JsonNode::toString).toList());
    }
    return rounds;
  }

  /** Plays the operator of the bad key, and returns the milliseconds until it was resumed. */
  private long suspendAndResume(WarehouseLoad load, Clock clock) throws InterruptedException {
    long tenth = plan.seconds() * 100L;
    waiting.pass(tenth - clock.nowMillis());
    Clock bad = new Clock(0);
    load.placeSlowOrder();
    waiting.pass(3 * tenth);
    waiting.require(
        "the bad key to be found and resumed",
        () -> suspensions().stream().filter(WarehouseChaos::isOfBadKey).anyMatch(this::resume));
    System.err.println("chaos: the bad key is resumed with more time");
    return bad.nowMillis();
  }

  private List<JsonNode> suspensions() {
    Reply reply = operator.get(cluster.nodes().get(serving()).process(), "/cluster/explain");
    List<JsonNode> all = new ArrayList<>();
    if (reply.status() == 200) {
      reply.json().get("findings").forEach(all::add);
    }
    return all.stream().filter(each -> each.get("code").asText().equals("key-suspended")).toList();
  }

  private static boolean isOfBadKey(JsonNode finding) {
    return finding.get("text").asText().contains(WarehouseLoad.BAD_KEY);
  }

  private boolean resume(JsonNode finding) {
    String route =
        "/raft/resume-key?grant-millis=60000&key=%s&partition=%s"
            .formatted(WarehouseLoad.BAD_KEY, finding.get("partitions").get(0).asText());
    return operator.post(cluster.nodes().get(serving()).process(), route).status() == 200;
  }

  /** Leaves the cluster alone, because forgetting must not depend on requests. */
  private void awaitForgetting(LiveState before) throws InterruptedException {
    waiting.pass(plan.goneMillis());
    LiveState left = measure("afterThePause");
    Clock clock = new Clock(0);
    while (!left.isBackAt(before) && clock.nowMillis() < options.patienceSeconds() * 1_000L) {
      waiting.pass(plan.idMillis() / 5);
      left = measure("atTheEnd");
    }
    if (!left.isBackAt(before)) {
      findings.violation("all orders are deleted, but " + before + " has become " + left);
    }
  }

  private LiveState measure(String when) throws InterruptedException {
    LiveState state = liveState();
    System.err.println("chaos: " + when + " " + state);
    figures.putObject(when).put("bytes", state.bytes()).put("namedOrders", state.orders());
    return state;
  }

  private LiveState liveState() throws InterruptedException {
    return waiting
        .value("a backup", () -> LiveState.at(cluster.places().get(serving())))
        .orElseThrow(() -> new IllegalStateException("no backup has succeeded"));
  }

  private int serving() {
    return nodes.serves(ELDER) ? ELDER : 0;
  }
}

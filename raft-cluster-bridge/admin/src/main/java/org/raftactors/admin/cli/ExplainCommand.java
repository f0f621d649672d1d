package org.raftactors.admin.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.raftactors.PartitionId;
import org.raftactors.internal.support.process.Threads;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Says what is wrong with a cluster or a partition. It asks all given nodes at once, since any of
 * them may hang or be cut off, and shows the view of the one that reaches the most others. It also
 * reports addresses that belong to different clusters, which no single node may know of.
 *
 * <p>If that node cannot reach another node but the command can, the command adds the view of the
 * other node, which is then known to be cut off rather than down.
 */
final class ExplainCommand {

  /** Twice the time that a node waits for the others. */
  private static final Duration PATIENCE = Duration.ofSeconds(12);

  /** Wait for further answers once there is one. */
  private static final Duration GRACE = Duration.ofSeconds(3);

  /** The answer of one node, or the reason why there is none. */
  private record View(String address, Optional<JsonNode> explanation, String problem) {}

  private ExplainCommand() {}

  @Command(name = "explain")
  static boolean explain(
      @Parameters(paramLabel = "PARTITION", arity = "0..1") Optional<PartitionId> partition,
      @Mixin Target.Json target)
      throws InterruptedException {
    String path =
        partition
            .map(id -> "/raft/partitions/" + id.value() + "/explain")
            .orElse("/cluster/explain");
    List<View> views = askAll(new NodeClient(), target.nodes(), path);
    List<JsonNode> answers = views.stream().flatMap(view -> view.explanation().stream()).toList();
    if (answers.isEmpty()) {
      views.forEach(view -> target.output().complain(view.address() + ": " + view.problem()));
      return false;
    }
    JsonNode widest =
        Collections.max(
            answers,
            Comparator.comparing(ExplainCommand::hasCurrentMap)
                .thenComparing(each -> reached(each).size())
                .thenComparing(ExplainCommand::isComplete));
    reportClusters(views, widest);
    ArrayNode others = widest.withArrayProperty("otherViews");
    answers.stream()
        .filter(each -> !areOfDifferentClusters(each, widest))
        .filter(each -> !reached(widest).contains(each.path("node").asText()))
        .forEach(
            each ->
                others.add(((ObjectNode) each.deepCopy()).retain("node", "summary", "findings")));
    (target.json
            ? List.of(widest.toString())
            : ExplanationText.lines(widest, partition.isPresent()))
        .forEach(target.output()::say);
    return true;
  }

  /** A node that has not started names no cluster. */
  private static boolean areOfDifferentClusters(JsonNode one, JsonNode other) {
    return one.has("cluster")
        && other.has("cluster")
        && !one.get("cluster").equals(other.get("cluster"));
  }

  /** Puts a finding in front of the others if the nodes that answered are of several clusters. */
  private static void reportClusters(List<View> views, JsonNode shown) {
    Map<String, List<String>> clusters = new LinkedHashMap<>();
    for (View view : views) {
      view.explanation()
          .filter(each -> each.has("cluster"))
          .ifPresent(
              each ->
                  clusters
                      .computeIfAbsent(each.get("cluster").asText(), id -> new ArrayList<>())
                      .add(each.path("node").asText() + " at " + view.address()));
    }
    if (clusters.size() < 2) {
      return;
    }
    StringJoiner text =
        new StringJoiner("; ", "The given addresses belong to different clusters: ", ".");
    clusters.forEach((id, nodes) -> text.add("cluster " + id + " has " + String.join(", ", nodes)));
    ObjectNode finding = shown.withArrayProperty("findings").insertObject(0);
    finding.put("code", "other-cluster").put("severity", "critical").putArray("partitions");
    finding
        .put(
            "text",
            "%s Everything else here is the view of %s%s."
                .formatted(
                    text,
                    shown.path("node").asText(),
                    shown.has("cluster") ? " in cluster " + shown.get("cluster").asText() : ""))
        .put(
            "remedy",
            "The clusters have separate data, so give each client the addresses of one cluster"
                + " only. If a node has lost its disk and created a cluster of its own, stop it,"
                + " and start a node with a new id that replaces it.")
        .putObject("figures");
  }

  private static List<String> reached(JsonNode explanation) {
    return JsonArrays.stream(explanation.path("nodes"))
        .filter(node -> !node.path("condition").asText().equals("unreachable"))
        .map(node -> node.path("id").asText())
        .toList();
  }

  /** Waits for all, but not for long once one has answered. */
  private static List<View> askAll(NodeClient client, List<String> addresses, String path)
      throws InterruptedException {
    Map<String, View> views = new LinkedHashMap<>();
    BlockingQueue<View> arrived = new ArrayBlockingQueue<>(addresses.size());
    ExecutorService threads =
        Executors.newCachedThreadPool(work -> Threads.daemon("raft-explain", work));
    try {
      for (String address : addresses) {
        views.put(
            address, failed(address, "no answer has come for " + PATIENCE.toSeconds() + " s"));
        var unused = threads.submit(() -> arrived.add(ask(client, address, path)));
      }
      long end = System.nanoTime() + PATIENCE.toNanos();
      for (int left = addresses.size(); left > 0; left--) {
        View view = arrived.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
        if (view == null) {
          break;
        }
        views.put(view.address(), view);
        if (view.explanation().isPresent() && end - System.nanoTime() > GRACE.toNanos()) {
          end = System.nanoTime() + GRACE.toNanos();
        }
      }
      return List.copyOf(views.values());
    } finally {
      threads.shutdownNow();
    }
  }

  private static boolean hasCurrentMap(JsonNode explanation) {
    return !explanation.path("findings").findValuesAsText("code").contains("stale-map");
  }

  private static boolean isComplete(JsonNode explanation) {
    return hasCurrentMap(explanation)
        && JsonArrays.stream(explanation.path("nodes"))
            .allMatch(node -> node.path("condition").asText().equals("running"));
  }

  private static View ask(NodeClient client, String address, String path)
      throws InterruptedException {
    try (NodeClient.Answer answer = client.get(address, path)) {
      JsonNode body = json(answer);
      return answer.status() == 200 && body.has("findings")
          ? new View(address, Optional.of(body), "")
          : failed(
              address,
              body.path("message")
                  .asText(
                      "status "
                          + answer.status()
                          + " without an explanation: it runs an older release, or is no node, or"
                          + " the address lacks the path of its routes"));
    } catch (IOException e) {
      return failed(address, TextOutput.reason(e));
    }
  }

  private static JsonNode json(NodeClient.Answer answer) throws IOException {
    ObjectMapper mapper = new ObjectMapper();
    try {
      return mapper.readTree(answer.body());
    } catch (JsonProcessingException noJson) {
      return mapper.missingNode();
    }
  }

  private static View failed(String address, String problem) {
    return new View(address, Optional.empty(), problem);
  }
}

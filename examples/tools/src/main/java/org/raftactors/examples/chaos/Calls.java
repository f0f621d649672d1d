package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.raftactors.examples.process.NodeClient;
import org.raftactors.examples.process.Reply;

/**
 * Requests to any node, and calls of the library through a node's {@code /chaos} routes.
 * Thread-safe.
 */
final class Calls {

  private final ChaosCluster cluster;
  private final Waiting waiting;
  private final Findings findings;
  private final NodeClient http = new NodeClient();
  private final Clock clock;
  private final Queue<SessionFailure> failures = new ConcurrentLinkedQueue<>();

  Calls(ChaosCluster cluster, Clock clock, Waiting waiting, Findings findings) {
    this.cluster = cluster;
    this.clock = clock;
    this.waiting = waiting;
    this.findings = findings;
  }

  static ObjectNode arguments() {
    return JsonNodeFactory.instance.objectNode();
  }

  ChaosNode anyNode(Random random) {
    return cluster.nodes().get(random.nextInt(cluster.nodes().size()));
  }

  /** Adds 1 by the service's own route. */
  Reply increment(ChaosNode node, String key, String id) {
    return http.post(
        node.process(), "/kv/" + key + "/add", "{\"by\":1}", Map.of("Idempotency-Key", id));
  }

  /**
   * Calls once. Without an answer, the outcome is {@code rejected} if nothing was sent, else {@code
   * lost}.
   */
  JsonNode once(ChaosNode node, String name, ObjectNode arguments) {
    long began = clock.now();
    Reply reply = http.post(node.process(), "/chaos/" + name, arguments.toString(), Map.of());
    if (reply.status() == 200
        && (name.equals("session") || name.equals("batch"))
        && hasFailure(reply.json())) {
      failures.add(
          new SessionFailure(
              cluster.nodes().indexOf(node), began, clock.now(), reply.body().strip()));
    }
    return switch (reply.status()) {
      case 200 -> reply.json();
      case Reply.NOT_SENT -> arguments().put("rejected", reply.body());
      case Reply.NO_ANSWER, 504 -> arguments().put("lost", reply.body());
      default -> {
        if (!isIncomplete(reply)) {
          findings.violation(node + " answered " + name + " " + arguments + " with " + reply);
        }
        yield arguments().put("lost", reply.body());
      }
    };
  }

  static boolean hasFailure(JsonNode outcomes) {
    return outcomes.findValue("rejected") != null || outcomes.findValue("unknown") != null;
  }

  List<SessionFailure> failures() {
    return List.copyOf(failures);
  }

  /**
   * True if a node was paused for so long within a request that it gave up waiting for the body.
   */
  static boolean isIncomplete(Reply reply) {
    return reply.status() == 400 && reply.body().contains("the body did not arrive");
  }

  /**
   * Calls one node after the other until there is a result. Gives nothing if patience ends first.
   */
  Optional<JsonNode> result(Random random, String name, ObjectNode arguments)
      throws InterruptedException {
    return waiting.value(
        "a result of " + name + " " + arguments,
        () -> Optional.ofNullable(once(anyNode(random), name, arguments).get("result")));
  }
}

package org.raftactors.examples.process;

import static org.raftactors.examples.process.ProcessCluster.awaiting;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Reads {@code GET /cluster/nodes} of one node again and again, and notes each answer that cannot
 * be true: a node that goes back to an earlier state, one that has left and still counts replicas,
 * or fewer replicas than the partitions need. On a busy machine, a running node can truly be
 * silent.
 */
final class NodesWatch implements AutoCloseable {

  private static final List<String> LIFE = List.of("joining", "up", "leaving", "gone");
  private static final long PAUSE_MILLIS = 200;

  private final ProcessCluster cluster;
  private final NodeProcess asked;
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final Map<String, Integer> reached = new HashMap<>();

  private final Queue<String> lies = new ConcurrentLinkedQueue<>();

  /**
   * Begins to ask.
   *
   * @param cluster provides the client
   * @param asked a node that stays
   */
  NodesWatch(ProcessCluster cluster, NodeProcess asked) {
    this.cluster = cluster;
    this.asked = asked;
    var unused = thread.scheduleWithFixedDelay(this::look, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void look() {
    Reply reply = cluster.client.get(asked, "/cluster/nodes");
    if (reply.status() != 200) {
      lies.add("no answer: " + reply);
      return;
    }

    int replicas = 0;
    for (JsonNode node : reply.json().get("nodes")) {
      int life = LIFE.indexOf(node.get("state").asText());
      String id = node.get("id").asText();
      Integer before = reached.put(id, life);

      boolean wrong =
          (before != null && life < before)
              || (life == LIFE.indexOf("gone") && node.get("replicas").asInt() > 0);
      if (wrong) {
        lies.add(reply.body());
      }
      replicas += node.get("replicas").asInt();
    }
    if (replicas < 3 * ProcessCluster.PARTITIONS) {
      lies.add("too few replicas: " + reply.body());
    }
  }

  /** Answers that cannot be true, so far. */
  List<String> lies() {
    return new ArrayList<>(lies);
  }

  /** Waits until a node is described in a certain way. */
  void await(NodeProcess node, String how, Predicate<JsonNode> described) {
    awaiting(asked + " says that " + node + " is " + how)
        .until(
            () -> cluster.client.get(asked, "/cluster/nodes"),
            reply -> reply.status() == 200 && described.test(find(reply, node)));
  }

  private static JsonNode find(Reply reply, NodeProcess node) {
    for (JsonNode each : reply.json().get("nodes")) {
      if (each.get("id").asText().equals(node.id())) {
        return each;
      }
    }
    return reply.json().path("none");
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}

package org.raftactors.examples.embedding;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.raftactors.cluster.NodeStatus;
import org.raftactors.cluster.testkit.TestCluster;

/**
 * Prepares a new cluster for a long test with kills. Nodes are ready before they have formed their
 * Pekko cluster. If its first member is killed while the others join, they may not know each other.
 * One of them then ends after {@code split-grace}, and a test has no supervisor to restart it.
 */
public final class PekkoMembers {
  private PekkoMembers() {}

  /** Waits until every node has all nodes in its Pekko cluster. */
  public static void awaitAll(TestCluster cluster) {
    await()
        .atMost(Duration.ofMinutes(2))
        .until(
            () ->
                cluster.nodes().stream()
                    .flatMap(node -> cluster.node(node).nodes().stream())
                    .allMatch(NodeStatus::reachable));
  }
}

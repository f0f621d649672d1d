package org.raftactors.cluster.scenarios.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.runtime.explain.Explanation;

/** Clusters whose replicas start when they are needed. */
@Tag("release")
@Tag("nodes")
class DeferredPartitionsTest {

  /** The background takes minutes to reach the last ones. */
  private static final String MANY =
      "raft-actors.node { partitions = 600, background-starts-per-second = 1 }";

  private static final PartitionId LAST = new PartitionId(600);

  @TempDir Path directory;

  @Test
  void clusterOfManyPartitions_startsOnlyThoseThatAreAsked() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3")) {
      List.of("n1", "n2", "n3").forEach(id -> cluster.up(id, MANY));
      cluster.awaitReady();
      RaftNode node = cluster.get("n1").node();
      await()
          .atMost(LONG)
          .untilAsserted(
              () ->
                  assertThat(done(node.cluster().readiness(Set.of(new NodeId("n3")))).problems())
                      .isEmpty());
      await()
          .atMost(LONG)
          .untilAsserted(
              () -> {
                Explanation explanation = done(node.cluster().explain());
                assertThat(explanation.summary()).contains("will start when needed");
                assertThat(explanation.findings())
                    .noneMatch(finding -> finding.partitions().contains(LAST));
              });
      assertThat(cluster.status("n1", LAST).deferred()).isTrue();

      String key = keyOf(node, LAST);
      cluster.put("n1", key, "kept");
      cluster.down("n3");
      cluster.down("n2");
      await().atMost(LONG).until(() -> !done(node.ready()));
      cluster.up("n2", MANY);

      assertThat(cluster.read("n2", key, ReadLevel.LINEARIZABLE)).isEqualTo("kept");
      assertThat(done(node.leaders().whenLed(new PartitionId(599), LONG)).term()).isPositive();
    }
  }

  @Test
  void leaderWork_runsForEachPartition_withoutARequest() {
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      Set<PartitionId> led = ConcurrentHashMap.newKeySet();
      cluster
          .up("n1", "raft-actors.node { partitions = 12, eager-partitions = 0 }")
          .node()
          .leaders()
          .run(
              "work",
              leadership -> {
                led.add(leadership.partition());
                return Behaviors.stopped();
              });

      await().atMost(LONG).untilAsserted(() -> assertThat(led).hasSize(12));
    }
  }

  private static String keyOf(RaftNode node, PartitionId partition) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> "key" + i)
        .filter(key -> node.partitionFor(key).equals(partition))
        .findFirst()
        .orElseThrow();
  }
}

package org.raftactors.cluster.scenarios.partitions;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.NodeMaps.mapOf;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.runtime.explain.Finding;

/** Nodes that spread replicas over zones, and split and merge by load, without an operator. */
@Tag("release")
@Tag("nodes")
class SelfPlacingClusterTest {
  private static final int KEYS = 16;
  private static final List<String> FOUNDERS = List.of("n1", "n2", "n3");
  private static final String AUTOMATIC =
      """
      raft-actors.placement.report-interval = 200ms
      raft-actors.reshaping.automatic {
        split = on, split-above-requests = 8, max-partitions = 3
        merge = on, merge-below-requests = 1
        sustain = 200ms, cool-down = 1s
      }
      """;

  @TempDir private Path directory;

  @Test
  @DisplayName("L-5: placement knows the zones of founders and of nodes that join")
  void cluster_followsZonesAndLoad() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3", "n4")) {
      FOUNDERS.forEach(
          id -> cluster.founder(id, FOUNDERS, AUTOMATIC, zone(id.equals("n3") ? "b" : "a")));
      cluster.awaitReady();
      cluster.up("n4", AUTOMATIC, zone("c"), "raft-actors.node.join = on", cluster.nodes(FOUNDERS));
      RaftNode node = cluster.get("n1").node();
      await().atMost(LONG).until(() -> zones(mapOf(node)), List.of("abc", "abc")::equals);

      readUntil(cluster, i -> "k0", () -> codes(node).contains("hot-key"));
      assertThat(mapOf(node).lastPartition()).isEqualTo(2);

      // These writes have no ids, so that the automatic split has to raise the level.
      IntStream.range(0, KEYS).forEach(i -> cluster.putWithoutId("n1", "k" + i, "v" + i));
      readUntil(cluster, i -> "k" + i, () -> !reasons(node, Plan.Kind.SPLIT).isEmpty());
      await().atMost(LONG).until(() -> !reasons(node, Plan.Kind.MERGE).isEmpty());

      assertThat(reasons(node, Plan.Kind.SPLIT).get(0)).endsWith("split-above-requests is 8");
      for (int i = 0; i < KEYS; i++) {
        assertThat(cluster.read("n4", "k" + i, ReadLevel.LINEARIZABLE)).isEqualTo("v" + i);
      }
    }
  }

  private static String zone(String name) {
    return "raft-actors.node.zone = " + name;
  }

  private static List<String> zones(ClusterMap map) {
    return map.partitions().all().stream()
        .map(
            partition ->
                partition.replicas().stream()
                    .map(each -> requireNonNull(map.node(each.node())).zone())
                    .sorted()
                    .collect(Collectors.joining()))
        .toList();
  }

  private static List<String> codes(RaftNode node) {
    return done(node.cluster().explain()).findings().stream().map(Finding::code).toList();
  }

  private static List<String> reasons(RaftNode node, Plan.Kind kind) {
    return mapOf(node).ended().stream()
        .filter(plan -> plan.kind() == kind && plan.phase() == Plan.Phase.DONE)
        .map(Plan::reason)
        .toList();
  }

  /** Waits for no answer, so that the load holds however slow the nodes are. */
  private static void readUntil(
      RealCluster cluster, IntFunction<String> keys, Supplier<Boolean> end) {
    RealCluster.Running reader = cluster.get("n2");
    Runnable burst =
        () -> {
          for (int i = 0; i < KEYS; i++) {
            var unused = reader.client().read(keys.apply(i), keys.apply(i), ReadLevel.LINEARIZABLE);
          }
        };
    var load =
        reader
            .system()
            .scheduler()
            .scheduleWithFixedDelay(
                Duration.ZERO, Duration.ofMillis(50), burst, reader.system().executionContext());
    try {
      await().atMost(LONG).until(end::get);
    } finally {
      load.cancel();
    }
  }
}

package org.raftactors.cluster.scenarios.members;

import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.ManualControl.accepted;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.ReplicaSample;

@Tag("release")
@Tag("nodes")
class BalancedLeadersTest {
  private static final NodeId DRAINED = new NodeId("c");

  private static final String SETTINGS =
      """
      raft-actors.node.partitions = 6
      raft-actors.leader-balancing { enabled = on, stability = 200ms, cool-down = 1s }
      """;

  @Test
  void leaders_avoidADrainedNodeAndReturnToIt(@TempDir Path directory) {
    try (RealCluster cluster = new RealCluster(directory, "a", "b", "c")) {
      Stream.of("a", "b", "c").forEach(id -> cluster.up(id, SETTINGS));
      cluster.awaitReady();
      cluster.awaitIntroduced();
      RaftCluster operator = cluster.get("a").node().cluster();
      accepted(() -> operator.drain(DRAINED));
      await().atMost(LONG).until(() -> counts(cluster), List.of(3L, 3L, 0L)::equals);

      accepted(() -> operator.undrain(DRAINED));
      await().atMost(LONG).until(() -> counts(cluster), List.of(2L, 2L, 2L)::equals);
    }
  }

  private static List<Long> counts(RealCluster cluster) {
    return cluster.all().stream()
        .map(
            each ->
                Monitor.get(each.system()).replicas().stream()
                    .map(ReplicaSample::status)
                    .filter(
                        status ->
                            status.role() == Role.LEADER
                                && !status.partition().equals(ClusterMap.SYSTEM))
                    .count())
        .toList();
  }
}

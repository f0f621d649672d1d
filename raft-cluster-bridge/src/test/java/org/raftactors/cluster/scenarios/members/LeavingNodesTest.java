package org.raftactors.cluster.scenarios.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.ManualControl.accepted;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;
import org.raftactors.Role;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.fixtures.RealCluster;

/** Nodes that operators let go, or spare. */
@Tag("release")
@Tag("nodes")
class LeavingNodesTest {

  private static final List<String> FIRST = List.of("n1", "n2", "n3");

  @TempDir private Path directory;

  private static RaftCluster operator(RealCluster cluster, String node) {
    return cluster.get(node).node().cluster();
  }

  @Test
  void nodeThatHasLeft_isRefused_whenItStartsAgain() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3", "n4")) {
      FIRST.forEach(id -> cluster.founder(id, FIRST));
      cluster.awaitReady();
      cluster.put("n1", "a", "1");
      NodeId first = new NodeId("n1");
      assertThat(done(operator(cluster, "n2").leave(first)))
          .isInstanceOfSatisfying(
              ClusterChange.Refused.class,
              refused -> assertThat(refused.reason()).isEqualTo(ClusterChange.Reason.NEEDED));
      cluster.join("n4", "", "n2", "n3");
      cluster.awaitReady();

      accepted(() -> operator(cluster, "n4").leave(first));
      done(cluster.get("n1").system().getWhenTerminated());

      cluster.awaitMoved("n4", "n1", "n4");
      assertThat(cluster.read("n4", "a", ReadLevel.LINEARIZABLE)).isEqualTo("1");
      cluster.down("n1");
      assertThatThrownBy(() -> done(cluster.founder("n1", FIRST).started()))
          .hasMessageContaining("node n1 has left cluster")
          .hasMessageContaining("joins with an empty data directory and under a new id");
    }
  }

  @Test
  void drainedNode_leadsNothing_untilItMayAgain() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3")) {
      FIRST.forEach(cluster::up);
      cluster.awaitReady();
      for (String node : FIRST) {
        NodeId drained = new NodeId(node);
        accepted(() -> operator(cluster, "n2").drain(drained));
        await().atMost(LONG).until(() -> leaders(cluster, node) == 0);
        cluster.put(node, "a", node);
        accepted(() -> operator(cluster, "n2").undrain(drained));
      }

      // The last one that may lead takes all.
      accepted(() -> operator(cluster, "n1").drain(new NodeId("n1")));
      accepted(() -> operator(cluster, "n1").drain(new NodeId("n2")));
      assertThat(done(operator(cluster, "n1").drain(new NodeId("n3"))))
          .isInstanceOf(ClusterChange.Refused.class);
      await().atMost(LONG).until(() -> leaders(cluster, "n3") == 2);
    }
  }

  private static long leaders(RealCluster cluster, String node) {
    return done(cluster.get(node).node().partitions()).stream()
        .filter(status -> status.role() == Role.LEADER)
        .count();
  }
}

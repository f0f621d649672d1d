package org.raftactors.cluster.scenarios.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.NodeMaps.mapOf;
import static org.raftactors.cluster.fixtures.ManualControl.accepted;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.fixtures.ManualControl;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;

/** Nodes that come back to a cluster that has changed, and requests that meet each other. */
@Tag("release")
@Tag("nodes")
class ReturningNodesTest {

  private static final List<String> FIRST = List.of("n1", "n2", "n3");

  @TempDir private Path directory;

  private static ClusterMap map(RealCluster cluster, String node) {
    return mapOf(cluster.get(node).node());
  }

  private static void awaitGone(RealCluster cluster, String asked, String gone) {
    await()
        .atMost(LONG)
        .untilAsserted(
            () ->
                assertThat(map(cluster, asked).node(new NodeId(gone)))
                    .isNotNull()
                    .extracting(MappedNode::standing)
                    .isEqualTo(NodeStanding.GONE));
  }

  /** As soon as the node that joined before is up. */
  private static void leave(RealCluster cluster, String asked, String leaving) {
    accepted(() -> cluster.get(asked).node().cluster().leave(new NodeId(leaving)));
  }

  @Test
  void nodeThatWasDown_comesBack_afterTheOthersWereExchanged() throws Exception {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3", "n4", "n5")) {
      FIRST.forEach(id -> cluster.founder(id, FIRST));
      cluster.awaitReady();
      cluster.awaitIntroduced();
      cluster.put("n1", "a", "1");
      cluster.down("n1");

      cluster.join("n4", "", "n2", "n3");
      done(cluster.get("n4").started());
      leave(cluster, "n3", "n2");
      awaitGone(cluster, "n3", "n2");
      cluster.join("n5", "", "n3", "n4");
      done(cluster.get("n5").started());
      leave(cluster, "n4", "n3");
      awaitGone(cluster, "n4", "n3");
      cluster.down("n2");
      cluster.down("n3");
      cluster.put("n5", "b", "2");

      cluster.founder("n1", FIRST);
      await()
          .atMost(LONG)
          .untilAsserted(
              () ->
                  assertThat(cluster.get("n1").started().toCompletableFuture())
                      .as(() -> String.valueOf(done(cluster.get("n1").node().health())))
                      .isCompleted());
      assertThat(cluster.read("n1", "b", ReadLevel.LINEARIZABLE)).isEqualTo("2");
    }
  }

  /** n1 does not know n4, and n4 cannot start without n1. */
  @Test
  void majority_starts_whenOneOfItsNodesMissedTheOthersJoin() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3", "n4")) {
      FIRST.forEach(id -> cluster.founder(id, FIRST));
      cluster.awaitReady();
      cluster.awaitIntroduced();
      cluster.down("n1");
      cluster.join("n4", "", "n3");
      done(cluster.get("n4").started());
      leave(cluster, "n3", "n2");
      awaitGone(cluster, "n4", "n2");
      cluster.put("n4", "a", "1");
      List.of("n2", "n3", "n4").forEach(cluster::down);

      cluster.join("n4", "", "n3");
      cluster.founder("n1", FIRST);

      cluster.all().forEach(each -> done(each.started()));
      cluster.put("n4", "b", "2");
      assertThat(cluster.read("n1", "a", ReadLevel.LINEARIZABLE)).isEqualTo("1");
    }
  }

  @Test
  void nodeThatMayNotLeaveYet_costsNoReplicas() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3")) {
      FIRST.forEach(id -> cluster.founder(id, FIRST));
      cluster.awaitReady();
      cluster.awaitIntroduced();
      RaftCluster asked = cluster.get("n1").node().cluster();
      ManualControl control = new ManualControl(cluster);
      control.suspendControllers(); // Once n3 has left, n2 may leave too.
      accepted(() -> asked.leaveAnyway(new NodeId("n3")));
      ClusterChange second = done(asked.leaveAnyway(new NodeId("n2")));
      control.resumeControllers();

      assertThat(second).isInstanceOf(ClusterChange.Refused.class);
      assertThat(map(cluster, "n1").replicationFactor()).isEqualTo(2);
    }
  }
}

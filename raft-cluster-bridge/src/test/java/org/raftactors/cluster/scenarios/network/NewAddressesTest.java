package org.raftactors.cluster.scenarios.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.NodeStatus;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.fixtures.Ports;
import org.raftactors.cluster.fixtures.RealCluster;

/** Nodes come back at other addresses than the settings and the map of the other nodes have. */
@Tag("release")
@Tag("nodes")
class NewAddressesTest {

  private static final String ONE_PARTITION = "raft-actors.node.partitions = 1";

  @TempDir Path directory;

  private static void startAroundTheFirst(RealCluster cluster) {
    cluster.founder("n1", List.of("n1"), ONE_PARTITION);
    cluster.join("n2", "", "n1");
    cluster.join("n3", "", "n1");
    cluster.awaitReady();
  }

  private static void awaitAllRunning(RaftNode node) {
    await()
        .atMost(LONG)
        .untilAsserted(
            () ->
                assertThat(done(node.cluster().explain()).nodes())
                    .allMatch(each -> each.condition().equals("running")));
  }

  @Test
  void grownCluster_serves_afterAllNodesHaveMoved() throws Exception {
    try (RealCluster before = new RealCluster(directory, "n1", "n2", "n3")) {
      startAroundTheFirst(before);
      RaftCluster cluster = before.get("n1").node().cluster();
      done(cluster.replicate(3));
      await().atMost(LONG).until(() -> done(cluster.readiness(Set.of(new NodeId("n1")))).ready());
      before.put("n1", "key", "moved");
    }
    try (RealCluster after = new RealCluster(directory, "n1", "n2", "n3")) {
      startAroundTheFirst(after);
      RaftNode n2 = after.get("n2").node();
      awaitAllRunning(n2);
      await().atMost(LONG).until(() -> n2.nodes().stream().allMatch(NodeStatus::reachable));
      after.down("n1");

      after.put("n2", "other", "written");
      assertThat(after.read("n3", "key", ReadLevel.LINEARIZABLE)).isEqualTo("moved");
      try (InputStream backup = n2.backup(LONG)) {
        assertThat(backup.readAllBytes()).isNotEmpty();
      }
    }
  }

  private static void startBoth(RealCluster cluster) {
    cluster.up("n1", ONE_PARTITION);
    cluster.up("n2", ONE_PARTITION);
    cluster.awaitReady();
  }

  @Test
  void copyOfACluster_leavesTheOriginalAlone_ifItsSettingsHaveOnlyNewAddresses() throws Exception {
    try (RealCluster original = new RealCluster(directory.resolve("original"), "n1", "n2");
        RealCluster copy = new RealCluster(directory.resolve("copy"), "n1", "n2")) {
      startBoth(original);
      original.awaitIntroduced();
      for (String id : List.of("n1", "n2")) {
        original.down(id);
        original.copyTo(copy, id);
      }
      original.up("n2", ONE_PARTITION);
      RaftNode first = copy.up("n1", ONE_PARTITION).node();
      await()
          .atMost(LONG)
          .until(
              () ->
                  done(first.cluster().explain()).findings().stream()
                          .anyMatch(each -> each.code().equals("node-unreachable"))
                      || copy.get("n1").started().toCompletableFuture().isDone());
      assertThat(copy.get("n1").started().toCompletableFuture()).isNotDone();

      copy.up("n2", ONE_PARTITION);
      original.up("n1", ONE_PARTITION);
      copy.awaitReady();
      original.awaitReady();
      copy.put("n1", "key", "copy");
      assertThat(original.read("n2", "key", ReadLevel.LINEARIZABLE)).isEqualTo("(none)");
    }
  }

  @Test
  void runningNode_follows_whileItsSettingsNameTheOldAddress() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2");
        RealCluster moved =
            new RealCluster(directory, List.of(cluster.roster.get(0), Ports.roster("n2").get(0)))) {
      cluster.up("n1", ONE_PARTITION);
      cluster.up("n2", ONE_PARTITION);
      cluster.awaitReady();
      cluster.down("n2");
      moved.up("n2", ONE_PARTITION);

      cluster.put("n1", "key", "followed");
      awaitAllRunning(cluster.get("n1").node());
      assertThat(moved.read("n2", "key", ReadLevel.LINEARIZABLE)).isEqualTo("followed");
    }
  }
}

package org.raftactors.cluster.scenarios.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.fixtures.Ports;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;
import org.raftactors.cluster.internal.runtime.explain.Finding;

/** Another cluster, or another node, runs at the address of a dead node. */
@Tag("release")
@Tag("nodes")
class OtherClusterTest {

  private static final String ONE_PARTITION = "raft-actors.node.partitions = 1";
  private static final Duration BRIEFLY = Duration.ofSeconds(3);

  @TempDir Path directory;

  private static Finding awaitFinding(RaftNode node, String code, String text) {
    return await()
        .atMost(LONG)
        .until(
            () ->
                done(node.cluster().explain()).findings().stream()
                    .filter(each -> each.code().equals(code) && each.text().contains(text))
                    .toList(),
            found -> !found.isEmpty())
        .get(0);
  }

  /** Returns the roster entry of a node that has the address of another entry. */
  private static String at(String id, String entry) {
    return id + entry.substring(entry.indexOf('@'));
  }

  @Test
  void otherCluster_isReportedAndServesNoRequest() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2");
        RealCluster other =
            new RealCluster(directory, List.of(at("trial", cluster.roster.get(0))))) {
      cluster.up("n1", ONE_PARTITION);
      RealCluster.Running n2 = cluster.up("n2", ONE_PARTITION);
      cluster.awaitReady();
      cluster.put("n2", "balance", "200");
      cluster.down("n1");
      RealCluster.Running trial = other.up("trial", ONE_PARTITION);
      other.awaitReady();
      other.put("trial", "balance", "100");

      assertThat(awaitFinding(n2.node(), "other-cluster", "node trial of another cluster").text())
          .contains(done(trial.started()).clusterId());
      assertThat(awaitFinding(trial.node(), "other-cluster", "node n2 belongs").text())
          .contains(done(n2.started()).clusterId());

      RaftClient<String, String, String> client = n2.node().client(Register.APPLICATION);
      assertThat(done(client.propose("payment", "payment=50", BRIEFLY)))
          .isNotInstanceOf(ProposalResult.Committed.class);
      assertThat(done(client.read("balance", "balance", ReadLevel.LINEARIZABLE, BRIEFLY)))
          .isNotInstanceOf(ReadResult.Answered.class);
      assertThat(other.read("trial", "payment", ReadLevel.LINEARIZABLE)).isEqualTo("(none)");
    }
  }

  @Test
  void restartedNode_waitsForItsOwnCluster_whenAnotherAnswersForADeadNode() {
    try (RealCluster cluster = new RealCluster(directory.resolve("own"), "n1", "n2");
        RealCluster other =
            new RealCluster(
                directory.resolve("other"),
                List.of(cluster.roster.get(0), Ports.roster("n2").get(0)))) {
      cluster.up("n1", ONE_PARTITION);
      cluster.up("n2", ONE_PARTITION);
      cluster.awaitReady();
      cluster.down("n1");
      cluster.down("n2");
      other.up("n1", ONE_PARTITION);
      other.up("n2", ONE_PARTITION);
      other.awaitReady();

      RealCluster.Running n2 = cluster.up("n2", ONE_PARTITION);
      awaitFinding(other.get("n1").node(), "other-cluster", "node n2 belongs");
      assertThat(n2.started().toCompletableFuture()).isNotDone();
      other.down("n1");
      cluster.up("n1", ONE_PARTITION);
      done(n2.started());
    }
  }

  @Test
  void rebuiltFounder_stops_whenItsClusterGreetsIt() throws Exception {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2")) {
      List<String> alone = List.of("n1");
      cluster.founder("n1", alone, ONE_PARTITION);
      cluster.join("n2", "", "n1");
      cluster.awaitReady();
      cluster.down("n1");
      cluster.wipe("n1");

      RealCluster.Running empty =
          cluster.founder("n1", alone, ONE_PARTITION, "raft-actors.node.founding-delay = 1h");
      assertThat(empty.started().toCompletableFuture())
          .failsWithin(LONG)
          .withThrowableThat()
          .withMessageContaining("it would create a second cluster")
          .withMessageContaining("replaces = n1");
      cluster.down("n1");

      cluster.down("n2");
      RealCluster.Running second =
          cluster.founder("n1", alone, ONE_PARTITION, "raft-actors.node.founding-delay = 100ms");
      done(second.started());
      cluster.join("n2", "", "n1");
      assertThat(second.system().getWhenTerminated().toCompletableFuture()).succeedsWithin(LONG);
    }
  }

  @Test
  void nodeAtTheAddressOfADeadNode_isExplainedWithLeave() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2");
        RealCluster next =
            new RealCluster(
                directory, List.of(cluster.roster.get(0), at("n3", cluster.roster.get(1))))) {
      RaftNode n1 = cluster.founder("n1", List.of("n1"), ONE_PARTITION).node();
      cluster.join("n2", "", "n1");
      cluster.awaitReady();
      cluster.down("n2");
      next.join("n3", "", "n1");

      assertThat(awaitFinding(n1, "node-unreachable", "another node, n3, answers").remedy())
          .contains("leave n2")
          .doesNotContain("initial-nodes");
    }
  }

  @Test
  void emptyNodeThatForgotToJoin_isReportedAsIgnored() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2")) {
      RaftNode n1 = cluster.founder("n1", List.of("n1"), ONE_PARTITION).node();
      cluster.awaitReady();
      cluster.up("n2", ONE_PARTITION);

      Finding ignored = awaitFinding(n1, "node-ignored", cluster.roster.get(1).substring(3));
      assertThat(ignored.text()).contains("calls itself n2");
      assertThat(ignored.remedy()).contains("join = on");
    }
  }

  @Test
  void nodeThatWouldReplaceALiveNode_isReportedAsIgnored() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2")) {
      RaftNode n1 = cluster.founder("n1", List.of("n1"), ONE_PARTITION).node();
      cluster.awaitReady();
      cluster.join("n2", "n1", "n1");

      assertThat(awaitFinding(n1, "node-ignored", "does not take in the node n2").text())
          .contains("n1, whose place node n2 is to take, was heard");
    }
  }
}

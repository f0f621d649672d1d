package org.raftactors.cluster.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.NodeStatus;
import org.raftactors.testkit.internal.ports.FreePorts;
import org.slf4j.LoggerFactory;

class TestClusterTest {
  private static final NodeId N1 = new NodeId("n1");

  private static TestClusterBuilder builder() {
    return TestCluster.builder(Journal.APPLICATION).timeout(Duration.ofMinutes(2));
  }

  @Test
  @Tag("long")
  void cluster_survivesACutARestartAndALostDisk() {
    Path directory;
    try (TestCluster cluster = builder().start()) {
      assertThat(cluster.nodes())
          .flatMap(id -> cluster.node(id).nodes())
          .hasSize(9)
          .allMatch(NodeStatus::reachable);
      NodeId first = cluster.leaderOf("key");
      directory = cluster.directory(first);
      cluster.cut(first);
      NodeId second = cluster.leaderOf("key");
      assertThat(second).isNotEqualTo(first);
      Journal.append(cluster, second, "a");

      cluster.restart(first);
      assertThat(cluster.await(cluster.node(first).ready())).isFalse();
      cluster.heal();
      cluster.awaitReady();
      assertThat(Journal.read(cluster, first)).isEqualTo("a");

      cluster.wipe(first);
      assertThat(directory).doesNotExist();
      assertThat(cluster.running()).hasSize(2).doesNotContain(first);
      cluster.start(first);
      assertThatThrownBy(cluster::awaitReady).hasMessageContaining("Node " + first + " has ended");
      assertThat(Journal.read(cluster, cluster.otherThan(first))).isEqualTo("a");
    }
    assertThat(directory.getParent()).doesNotExist();
  }

  @Test
  void cluster_worksBesideAnActorTestKitAndNamesMistakes(@TempDir Path kept) {
    ActorTestKit kit = ActorTestKit.create();
    TestCluster cluster =
        builder()
            .nodes(1)
            .directory(kept)
            .settings("raft-actors.node.partitions = 3")
            .settings(N1, "raft-actors.node.partitions = 1")
            .start();
    try (cluster) {
      TestProbe<Object> probe = kit.createTestProbe();
      var unused =
          cluster.client(N1, Journal.APPLICATION).propose("key", "a").thenAccept(probe.ref()::tell);
      probe.expectMessageClass(ProposalResult.Committed.class, Duration.ofMinutes(1));
      assertThat(cluster.node(N1).partitionIds()).hasSize(1);

      assertThatThrownBy(() -> cluster.start(N1)).hasMessage("node n1 is running already");
      assertThatThrownBy(() -> cluster.cut(N1)).hasMessageContaining("both sides");
      assertThatThrownBy(() -> cluster.kill(new NodeId("n2")))
          .hasMessage("there is no node n2; the nodes are [n1]");
      cluster.stop(N1);
      assertThatThrownBy(() -> cluster.node(N1)).hasMessage("node n1 is not running");
    } finally {
      kit.shutdownTestKit();
    }
    assertThat(kept).isNotEmptyDirectory();
    assertThatThrownBy(() -> cluster.start(N1)).hasMessage("the test cluster is closed");
  }

  @Test
  void killedNode_isNotTakenForRefused() {
    Logger logger = (Logger) LoggerFactory.getLogger("org.raftactors.cluster.NodeLifecycle");
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    logged.start();
    logger.addAppender(logged);
    try (TestCluster cluster = builder().nodes(1).start()) {
      cluster.kill(N1);
    } finally {
      logger.detachAppender(logged);
    }
    assertThat(logged.list).noneMatch(line -> line.getFormattedMessage().contains("refused"));
  }

  @Test
  @Tag("long")
  void timeout_tellsWhatEachNodeWaitsFor(@TempDir Path directory) {
    Map<NodeId, Integer> roster = Map.of(N1, FreePorts.one(), new NodeId("n2"), FreePorts.one());
    TestNode alone = new TestNode(N1, roster, directory.resolve("n1"), ConfigFactory.empty());
    try {
      alone.start(system -> Journal.APPLICATION, system -> List.of(), List.of(), () -> {});
      Waiting waiting = new Waiting(Duration.ofMillis(1), List.of(alone));
      assertThatThrownBy(() -> waiting.until("a leader", Optional::empty))
          .hasMessageContaining("Waited 1 ms in vain for a leader.")
          .hasMessageContaining("Node n1: the node has not started its replicas yet");
    } finally {
      alone.end(false).toCompletableFuture().join();
    }
  }

  @Test
  void wrongSetting_failsTheStartWithItsName() {
    assertThatThrownBy(() -> builder().settings("raft-actors.node.partitions = -1").start())
        .hasMessageContaining("partitions");
  }
}

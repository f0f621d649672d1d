package org.raftactors.cluster.scenarios.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.NodeMaps.mapOf;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;
import org.raftactors.cluster.fixtures.Via;
import org.raftactors.cluster.internal.map.discovery.ScriptedDiscovery;
import org.raftactors.cluster.internal.support.settings.NodeSettings;

/** Real nodes and clients whose only contact points come from Pekko Discovery. */
@Tag("release")
@Tag("nodes")
class DiscoveryTest {
  private static final String JOINS = "raft-actors.node { join = on, initial-nodes = [] }";
  private static final String NO_NODES = "raft-actors.remote.nodes = []";

  @TempDir private Path directory;

  @Test
  @DisplayName("L-22: a node and a client take their contact points from discovery")
  void nodeAndClient_findTheirCluster_withTheMethodConfigAndTls() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2").through(Via.REMOTE_TLS)) {
      var port =
          ConfigFactory.parseMap(Map.of("NODE_PORT", cluster.roster.get(0).replaceAll(".*:", "")));
      String object =
          ConfigFactory.parseResources("discovery.conf")
              .withFallback(port)
              .resolve()
              .root()
              .render(ConfigRenderOptions.concise());
      String discovery = object.substring(1, object.length() - 1);
      cluster.remote(NO_NODES, discovery);
      cluster.founder("n1", List.of("n1"), discovery);
      cluster.put("n1", "a", "1");

      cluster.up("n2", JOINS, discovery);

      cluster.awaitReady();
      assertThat(mapOf(cluster.get("n2").node()).nodes()).hasSize(2);
      assertThat(cluster.read("n2", "a", ReadLevel.LINEARIZABLE)).isEqualTo("1");
    }
  }

  @Test
  void node_outwaitsUselessAnswersAndRestartsWithoutDiscovery() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "stranger")) {
      String id = done(cluster.founder("n1", List.of("n1")).started()).clusterId();
      RaftNode stranger = cluster.founder("stranger", List.of("stranger")).node();
      String[] settings = {
        JOINS, ScriptedDiscovery.SETTINGS, "raft-actors.node.cluster-id = \"" + id + "\""
      };
      cluster.put("n1", "a", "1");
      var joiner = cluster.up("n2", settings);
      var early = joiner.client().read("a", "a", ReadLevel.LINEARIZABLE);
      var provider = ScriptedDiscovery.of(joiner.system());

      awaitProblem(joiner.node(), "the registry is down");
      assertThat(done(joiner.node().cluster().explain()).findings()).isNotEmpty();
      provider.answer(cluster.roster.subList(1, 2));
      awaitProblem(joiner.node(), "names []");
      provider.answer(cluster.roster.subList(2, 3));
      awaitProblem(joiner.node(), "node stranger says: raft-actors.node.cluster-id is " + id);
      provider.answer(cluster.roster);

      assertThat(done(joiner.started()).clusterId()).isEqualTo(id);
      assertThat(early).succeedsWithin(LONG);
      assertThat(mapOf(stranger).nodes()).hasSize(1);
      cluster.awaitReady();
      cluster.down("n2");
      cluster.up("n2", settings);
      cluster.awaitReady();
      assertThat(cluster.read("n2", "a", ReadLevel.LINEARIZABLE)).isEqualTo("1");
    }
  }

  @Test
  void node_isAdmittedByOneCluster_whenDiscoveryNamesTwo() {
    try (RealCluster cluster = new RealCluster(directory, "a", "b", "joiner")) {
      var founders =
          List.of(cluster.founder("a", List.of("a")), cluster.founder("b", List.of("b")));
      cluster.put("a", "k", "1");
      cluster.put("b", "k", "1");
      var joiner = cluster.up("joiner", JOINS, ScriptedDiscovery.SETTINGS);

      ScriptedDiscovery.of(joiner.system()).answer(cluster.roster);

      done(joiner.started());
      assertThat(founders)
          .extracting(founder -> done(founder.node().cluster().nodes()).size())
          .containsExactlyInAnyOrder(1, 2);
    }
  }

  @Test
  void client_outwaitsUselessAnswersAndFindsAClusterThatHasMoved() {
    try (RealCluster before = new RealCluster(directory, "n1");
        RealCluster after = new RealCluster(directory, "n1")) {
      before.up("n1");
      // This write has no id, so that the client's early request has to raise the level.
      before.putWithoutId("n1", "a", "1");
      var system = before.remote(NO_NODES, ScriptedDiscovery.SETTINGS);
      var provider = ScriptedDiscovery.of(system);
      var client =
          RaftRemote.get(system)
              .client(
                  Register.APPLICATION
                      .codecs()
                      .withKeys(command -> command.substring(0, 1), key -> key));
      var early = client.read("a", "a", ReadLevel.LINEARIZABLE);
      var write = client.propose("b", "b=2");
      var once = client.proposeOnce("c=3", RequestId.forCommand("c"));
      await().atMost(LONG).until(() -> !provider.lookups.isEmpty());
      provider.answer(List.of());
      provider.lookups.clear();
      await().atMost(LONG).until(() -> provider.lookups.size() > 1);

      provider.answer(before.roster);
      assertThat(done(early).resultOrThrow()).isEqualTo("1");
      assertThat(List.of(done(write), done(once)))
          .hasOnlyElementsOfType(ProposalResult.Committed.class);

      before.down("n1");
      after.up("n1");
      after.awaitReady();
      provider.answer(after.roster);
      assertThat(done(client.read("a", "a", ReadLevel.LINEARIZABLE)).resultOrThrow())
          .isEqualTo("1");
    }
  }

  @Test
  void node_givesUpInsteadOfCreatingACluster_whenItFindsOnlyItself() {
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      var system =
          cluster.system(
              "n1", JOINS, ScriptedDiscovery.SETTINGS, "raft-actors.node.join-timeout = 1s");
      ScriptedDiscovery.of(system).answer(cluster.roster);

      assertThat(cluster.start("n1", system).started())
          .failsWithin(LONG)
          .withThrowableThat()
          .withMessageContainingAll("join-timeout", "raft-actors.discovery.service-name");
    }
  }

  @Test
  void founder_needsItsInitialNodes_despiteDiscovery() {
    var config =
        ConfigFactory.load(
            ConfigFactory.parseString(
                ScriptedDiscovery.SETTINGS + "raft-actors.node.node-id = n1"));

    assertThatThrownBy(() -> NodeSettings.read(config))
        .hasMessageContaining("initial-nodes = [] must name all initial nodes");
  }

  private static void awaitProblem(RaftNode node, String text) {
    await()
        .atMost(LONG)
        .untilAsserted(() -> assertThat(done(node.health()).problems().toString()).contains(text));
  }
}

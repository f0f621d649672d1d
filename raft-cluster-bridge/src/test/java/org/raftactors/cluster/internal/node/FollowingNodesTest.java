package org.raftactors.cluster.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.fixtures.Ports;
import org.raftactors.cluster.internal.map.bootstrap.Greeting;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.rollback.StoreNews;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.runtime.explain.NodeFacts.Ignored;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.IgnoredNodes;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.Presence;
import org.raftactors.cluster.internal.runtime.state.ReplicaRefs;
import org.raftactors.cluster.internal.support.formation.ClusterView;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.cluster.internal.support.settings.RosterNode;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.LoggerFactory;

/** The addresses and paths that a node uses after the hellos that it has heard. */
class FollowingNodesTest {

  private static final List<String> ROSTER = Ports.roster("n1", "n2", "n3");
  private static final NodeRecord CLUSTER =
      new NodeRecord("c", 1, Map.of("n1", "s1", "n2", "s2", "n3", "s3"), "");
  private static final Optional<Map<String, String>> THIS_RELEASE = Optional.of(Map.of());

  private static ActorTestKit kit;
  private static NodeSettings settings;

  private NodeState state;
  private Addresses addresses;
  private Following following;

  @BeforeAll
  static void start() {
    var config = NodeConfigs.of("n1", ROSTER, Path.of("unused"));
    kit = ActorTestKit.create("following", config);
    settings = NodeSettings.read(config);
  }

  @AfterAll
  static void stop() {
    kit.shutdownTestKit();
  }

  @BeforeEach
  void belong() {
    state = new NodeState(settings, ProcessEnvironment.real());
    state.follow(ClusterMap.initial(CLUSTER, settings.roster()));
    addresses = new Addresses(kit.system(), settings.roster());
    addresses.belongsTo(CLUSTER, settings.self());
    following = new Following(LoggerFactory.getLogger(Following.class), addresses, state);
  }

  private static String address(int port) {
    return "pekko://following@127.0.0.1:" + port;
  }

  private void hearN2(String store, int port, Optional<Map<String, String>> moved) {
    StoreNews news =
        new StoreNews(
            address(port),
            List.of(),
            0,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            0,
            0);
    following.heard(
        new NodeCommand.Hello(
            NodeCommand.VERSION,
            "n1",
            1,
            1,
            false,
            new Greeting("n2", store, List.of(), 1, Optional.of(CLUSTER), true, true, ""),
            new ClusterView(ClusterView.Standing.NONE, "", List.of(), 0),
            Optional.of(news),
            Optional.empty(),
            Optional.empty(),
            0,
            Optional.empty(),
            moved,
            Optional.empty(),
            Optional.empty(),
            0,
            Optional.empty(),
            Optional.empty(),
            true));
  }

  private void fallSilent() {
    for (int i = 0; i <= Presence.MISSED_HELLOS; i++) {
      state.presence().tick();
      addresses.sightings().tick();
    }
  }

  private MappedNode n2() {
    return Objects.requireNonNull(state.map().named("n2"));
  }

  private String path(ReplicaRefs refs) {
    MappedPartition partition = state.map().partitions().at(0);
    ReplicaId replica = Objects.requireNonNull(partition.replicaOn(n2().id())).id();
    return refs.find(partition.id(), replica).orElseThrow().path().toStringWithoutAddress();
  }

  @Test
  void requests_nameTheClusterAndTheNode() {
    assertThat(path(new ReplicaRefs(settings.self(), addresses, state)))
        .isEqualTo("/temp/raft-c.n2/raft-node/p-1");
  }

  @Test
  void copyOfANode_drawsNoMessagesAway_whileTheNodeIsHeard() {
    hearN2("s2", 7, THIS_RELEASE);
    hearN2("s2", 8, THIS_RELEASE);
    assertThat(addresses.locate(n2()).port()).isEqualTo(7);

    fallSilent();
    hearN2("another store", 9, THIS_RELEASE);
    assertThat(addresses.locate(n2()).port()).isEqualTo(7);

    hearN2("s2", 8, THIS_RELEASE);
    assertThat(addresses.locate(n2()).port()).isEqualTo(8);
    assertThat(following.moved()).isEqualTo(Map.of("n2", address(8)));
  }

  @Test
  void hint_leadsToOneHelloOnly() {
    hearN2("s2", 7, Optional.of(Map.of("n3", address(9), "n2", "no address", "n9", address(5))));

    assertThat(following.guesses())
        .containsExactly(new RosterNode(new NodeId("n3"), "127.0.0.1", 9));
    assertThat(following.guesses()).isEmpty();
    assertThat(addresses.nodes(state.map()).get(2)).hasToString(ROSTER.get(2));
  }

  @Test
  void silentNode_isAlsoGreetedAtItsRecordedAddress() {
    hearN2("s2", 7, THIS_RELEASE);
    fallSilent();

    assertThat(following.guesses()).singleElement().hasToString(ROSTER.get(1));
  }

  @Test
  void ignoredNodes_areBoundedAndForgotten() {
    IgnoredNodes ignored = state.presence().ignored();
    for (int i = 0; i <= IgnoredNodes.MOST; i++) {
      ignored.add("x" + i, "h:1", Optional.empty(), "unknown");
    }
    assertThat(ignored.recent())
        .extracting(Ignored::node)
        .hasSize(IgnoredNodes.MOST)
        .doesNotContain("x0");

    fallSilent();
    fallSilent();
    assertThat(ignored.recent()).isEmpty();
  }
}

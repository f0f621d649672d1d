package org.raftactors.cluster.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.internal.map.bootstrap.Greeting;
import org.raftactors.cluster.internal.map.rollback.StoreNews;
import org.raftactors.cluster.internal.map.rollback.StoreStart;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.PlainMaps;
import org.raftactors.cluster.internal.runtime.hosting.Sleepers;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.formation.ClusterView;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.internal.network.clientlink.ClientLinks;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A process that was paused reads at once what two runs of another node have said. */
class HellosTest {

  private static final List<String> ROSTER = List.of("n1@h1:1", "n2@h2:1");
  private static final StoreStart FIRST = new StoreStart(1, 71, 0);
  private static final StoreStart SECOND = new StoreStart(2, 72, 20);

  private ActorTestKit kit;
  private NodeState state;
  private Hellos hellos;

  @BeforeEach
  void start() {
    kit = ActorTestKit.create();
    NodeSettings settings = NodeSettings.read(NodeConfigs.of("n1", ROSTER, Path.of("unused")));
    state = new NodeState(settings, ProcessEnvironment.real());
    hellos = hellos(settings, LoggerFactory.getLogger(HellosTest.class));
  }

  private Hellos hellos(NodeSettings settings, Logger log) {
    return new Hellos(
        log,
        settings,
        new Addresses(kit.system(), settings.roster()),
        state,
        new Sleepers(settings.self(), settings.sleep(), state::map),
        ClientLinks.get(kit.system()),
        1,
        (to, address, answered) -> news(address));
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  private static StoreNews news(String address, StoreStart... starts) {
    return new StoreNews(
        address,
        Arrays.asList(starts),
        30,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        0,
        0);
  }

  private boolean accepts(long run, long number, StoreNews news) {
    return hellos.accepts(hello("n2", "s2", run, number, news), true);
  }

  private static NodeCommand.Hello hello(
      String from, String store, long run, long number, StoreNews news) {
    Greeting greeting =
        new Greeting(from, store, List.of("n1", "n2"), 1, Optional.empty(), false, false, "");
    ClusterView view = new ClusterView(ClusterView.Standing.NONE, from, List.of(), 0);
    return OwnHellos.toN1(run, number, greeting, view, Optional.of(news));
  }

  private static MappedNode node(String id, NodeStanding standing) {
    return new MappedNode(new NodeId(id), "s-" + id, "h-" + id, 7, "", 0, true, standing);
  }

  @Test
  void nodeThatJoinedLater_isHeard_withTheStoreThatTheMapNames() {
    assertThat(hellos.knows("n3")).isFalse();
    ClusterMap before = state.map();
    List<MappedNode> nodes =
        List.of(
            node("n1", NodeStanding.UP),
            node("n2", NodeStanding.GONE),
            node("n3", NodeStanding.JOINING));
    state.follow(PlainMaps.of(1, 1, nodes, before.partitions(), before.lastPartition()));

    assertThat(hellos.knows("n3")).isTrue();
    assertThat(hellos.knows("n2")).isFalse();
    assertThat(hellos.accepts(hello("n3", "s-n3", 5, 1, news("a3")), false)).isTrue();
    assertThat(hellos.accepts(hello("n3", "other", 6, 1, news("a3")), false)).isFalse();
    assertThat(hellos.isElsewhere(hello("n3", "s-n3", 5, 2, news(place("h-n3"))))).isFalse();
  }

  /** A node that joins may name nodes that are newer than the map it was given. */
  @Test
  void configuredNode_isNotBlamedForItsStore_whileTheMapLacksIt() {
    ClusterMap before = state.map();
    List<MappedNode> nodes = List.of(node("n1", NodeStanding.UP), node("n3", NodeStanding.UP));
    state.follow(PlainMaps.of(1, 1, nodes, before.partitions(), before.lastPartition()));

    List<String> errors = new ArrayList<>();
    Hellos own =
        hellos(
            NodeSettings.read(NodeConfigs.of("n1", ROSTER, Path.of("unused"))), recording(errors));

    assertThat(own.accepts(hello("n2", "s-n2", 5, 1, news("a2")), false)).isFalse();
    assertThat(own.accepts(hello("n3", "other", 5, 1, news("a3")), false)).isFalse();

    assertThat(errors).singleElement().asString().contains("node n3 came with store other");
  }

  /** A node that lost its disk, and is started again and again, must not pass for the lost one. */
  @Test
  void initialNode_isAbsent_whileItComesWithAnotherStore() {
    ClusterMap before = state.map();
    List<MappedNode> nodes = List.of(node("n1", NodeStanding.UP), node("n2", NodeStanding.UP));
    state.follow(PlainMaps.of(1, 1, nodes, before.partitions(), before.lastPartition()));
    for (int i = 0; i < 100; i++) {
      state.presence().tick();
    }
    assertThat(hellos.accepts(hello("n2", "other", 5, 1, news("a2")), true)).isTrue();
    assertThat(state.presence().isPresent(new NodeId("n2"))).isFalse();
    assertThat(hellos.accepts(hello("n2", "s-n2", 6, 1, news("a2")), true)).isTrue();
    assertThat(state.presence().isPresent(new NodeId("n2"))).isTrue();
  }

  /** The others go on to greet a lost node where it was, until its successor has its place. */
  @Test
  void successor_reportsNoWrongAddress_whenItHasThatOfItsPredecessor() {
    List<String> errors = new ArrayList<>();
    Logger log = recording(errors);
    Config config =
        ConfigFactory.parseString("raft-actors.node { join = on, replaces = n1 }")
            .withFallback(NodeConfigs.of("n2", ROSTER, Path.of("unused")));

    assertThat(
            hellos(NodeSettings.read(config), log)
                .accepts(hello("n3", "s3", 1, 1, news("a3")), true))
        .isFalse();
    assertThat(errors).isEmpty();
  }

  private static Logger recording(List<String> calls) {
    return (Logger)
        Proxy.newProxyInstance(
            Logger.class.getClassLoader(),
            new Class<?>[] {Logger.class},
            (proxy, method, arguments) -> {
              calls.add(method.getName() + Arrays.deepToString(arguments));
              return null;
            });
  }

  private String place(String host) {
    return "pekko://%s@%s:7".formatted(kit.system().name(), host);
  }

  @Test
  void lateHelloOfThePreviousRun_isDropped() {
    assertThat(accepts(71, 1, news("a2", FIRST))).isTrue();
    assertThat(accepts(72, 1, news("a2", FIRST, SECOND))).isTrue();
    assertThat(accepts(71, 2, news("a2", FIRST))).isFalse();
    assertThat(accepts(72, 2, news("a2", FIRST, SECOND))).isTrue();
  }

  @Test
  void lateHello_doesNotSilenceTheNextRun_whenHeardFirst() {
    assertThat(accepts(72, 1, news("a2"))).isTrue(); // its replicas do not run yet
    assertThat(accepts(71, 2, news("a2", FIRST))).isTrue();
    assertThat(accepts(72, 2, news("a2", FIRST, SECOND))).isTrue();
    assertThat(accepts(71, 3, news("a2", FIRST))).isFalse();
  }

  @Test
  void previousRunAtAnotherAddress_isHeard() {
    assertThat(accepts(72, 1, news("b2", FIRST, SECOND))).isTrue();
    assertThat(accepts(71, 2, news("a2", FIRST))).isTrue();
  }
}

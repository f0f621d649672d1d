package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.Greeting;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.support.formation.ClusterView;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.NodeCall;
import org.raftactors.cluster.nodesim.state.Recording;
import org.raftactors.cluster.nodesim.state.StateDisk;

/** A node acts on what it knows of the other nodes' releases, also after its own restart. */
class KnownReleasesTest {

  @Test
  void rows_areNotAskedFor_whileANodeRunsAnOlderRelease() {
    var helloOfTheFirstRelease =
        new NodeCommand.Hello(
            1,
            "n1",
            7,
            1,
            false,
            new Greeting("n3", "store", List.of(), 3, Optional.empty(), true, false, ""),
            new ClusterView(ClusterView.Standing.NONE, "", List.of(), 0),
            Optional.empty());
    Map<String, Object> settings = Map.of(Recording.SETTING, true, StateDisk.SETTING, true);
    try (SteeredCluster cluster = new SteeredCluster(3, settings).start()) {
      var releases = cluster.node(1).process().state().releases();

      var rows =
          cluster.send(
              cluster.node(1),
              node -> {
                releases.heard(new NodeId("n3"), helloOfTheFirstRelease);
                return node.cluster().rows("k1", Optional.empty(), "");
              });

      assertThatThrownBy(() -> cluster.answer(rows))
          .hasMessageContaining("n3 runs a release that cannot show rows");
    }
  }

  @Test
  @Tag("long")
  void founderThatIsLostAtOnce_canLeave_afterTheOthersHaveRestarted() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of())) {
      loseAFounderAndRestartTheOthers(cluster);
      var state = cluster.node(1).process().state();
      assertThat(state.releases().level(state.map().nodes().get(2))).isZero();

      ClusterChange leave =
          cluster.ask(cluster.node(1), node -> node.cluster().leaveAnyway(new NodeId("n3")));

      assertThat(leave).isEqualTo(new ClusterChange.Accepted());
      await(cluster, () -> state.map().nodes().get(2).standing() == NodeStanding.GONE);
    }
  }

  @Test
  @Tag("long")
  void recordingCluster_takesWrites_withoutAFounderThatIsLostAtOnce() {
    Map<String, Object> settings = Map.of(Recording.SETTING, true, StateDisk.SETTING, true);
    try (SteeredCluster cluster = new SteeredCluster(3, settings)) {
      loseAFounderAndRestartTheOthers(cluster);

      assertThat(cluster.answer(cluster.clients.write(cluster.node(1).process(), "k1"))).isTrue();
    }
  }

  @Test
  @Tag("long")
  void session_takesWrites_withoutAFounderThatIsLostAtOnce() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of())) {
      loseAFounderAndRestartTheOthers(cluster);

      var write = cluster.clients.writeInSession(cluster.node(1).process(), "k1");

      assertThat(cluster.answer(write)).isTrue();
    }
  }

  @Test
  void newNode_joins_withoutAFounderThatIsLostAtOnce() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of())) {
      loseAFounderAndRestartTheOthers(cluster);

      Machine joiner = NodeCall.join(cluster.site, null);

      await(cluster, () -> cluster.site.serving().contains(joiner));
    }
  }

  @Test
  @Tag("long")
  void newNode_joins_ifOnlyOneOfItsInitialNodesRemembersTheLostFounder() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of())) {
      Machine forgetful = cluster.node(1);
      cluster.site.machines().forEach(Machine::start);
      await(
          cluster,
          () ->
              forgetful.isUp()
                  && forgetful.process().hasNode()
                  && !forgetful.process().state().clusterId().isEmpty());
      forgetful.kill();
      await(cluster, () -> cluster.site.serving().contains(cluster.node(2)));
      cluster.node(3).retire();
      cluster.node(2).kill();
      cluster.node(2).start();
      forgetful.start();
      cluster.pass(20);
      assertThat(List.of(1, 2))
          .filteredOn(
              number -> {
                var state = cluster.node(number).process().state();
                return state.releases().objectionToLeave(state.map(), new NodeId("n3")).isEmpty();
              })
          .as("the nodes that remember n3")
          .containsExactly(2);

      Machine joiner = NodeCall.join(cluster.site, null);

      await(cluster, () -> cluster.site.serving().contains(joiner));
    }
  }

  private static void loseAFounderAndRestartTheOthers(SteeredCluster cluster) {
    cluster.site.machines().forEach(Machine::start);
    await(cluster, () -> cluster.site.serving().size() == 3);
    cluster.node(3).retire();
    for (int number = 1; number <= 2; number++) {
      cluster.node(number).kill();
      cluster.node(number).start();
    }
    cluster.pass(20);
  }

  private static void await(SteeredCluster cluster, BooleanSupplier condition) {
    assertThat(cluster.world.runUntil(condition, Duration.ofSeconds(45))).isTrue();
  }
}

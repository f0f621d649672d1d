package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.nodesim.levels.LowLevel;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.NodeCall;
import org.raftactors.cluster.nodesim.state.Recording;
import org.raftactors.cluster.nodesim.state.StateDisk;

/** A cluster that was founded at level 0 needs nothing from a founder that is lost at once. */
class LostFounderTest {

  @Test
  @Tag("long")
  void founderThatIsLostAtOnce_canLeave_afterTheOthersHaveRestarted() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of())) {
      loseAFounderAndRestartTheOthers(cluster);
      var state = cluster.node(1).process().state();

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

  private static void loseAFounderAndRestartTheOthers(SteeredCluster cluster) {
    LowLevel.found(cluster.site);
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

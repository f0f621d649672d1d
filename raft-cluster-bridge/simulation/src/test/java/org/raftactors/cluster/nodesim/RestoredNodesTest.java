package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.nodesim.judges.Quorums;
import org.raftactors.cluster.nodesim.levels.OldHeader;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.NodeCall;
import org.raftactors.cluster.nodesim.operator.Restoring;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.state.Recording;
import org.raftactors.cluster.nodesim.state.StateDisk;

/** The first map of a restored cluster has no addresses, and gives each node the same level. */
@Tag("long")
class RestoredNodesTest {

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @Test
  void nodeThatIsLostBeforeItHasToldItsAddress_canBeReplaced() throws IOException {
    try (World world = new World(1)) {
      Site site = restored(world);
      Machine lost = site.machines().get(2);
      lost.retire();
      world.runFor(Duration.ofSeconds(5));

      Quorums.awaitReplacement(site, lost, NodeCall.join(site, lost));

      assertThat(site.serving()).hasSize(3);
      assertThat(Quorums.isMember(site, lost)).isFalse();
    }
  }

  @Test
  void lostNode_canLeave_whileTheMapLacksItsAddress() throws IOException {
    try (World world = new World(1)) {
      Site site = restored(world);
      site.machines().get(2).retire();
      var first = site.machines().get(0).process();

      var leave =
          CountingCluster.in(first, () -> first.node().cluster().leaveAnyway(new NodeId("n3")));

      assertThat(world.runUntil(leave::isDone, PATIENCE)).isTrue();
      assertThat(leave.join()).isInstanceOf(ClusterChange.Accepted.class);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lostNode_leavesOrIsReplaced_ifNobodyKnowsItsAddress(boolean isReplaced) throws IOException {
    try (World world = new World(1)) {
      Site site = restored(world);
      Machine lost = site.machines().get(2);
      lost.retire();
      List<Machine> others = List.copyOf(site.machines().subList(0, 2));
      world.runFor(Duration.ofMillis(300)); // enough to note the map, but not to add an address
      others.forEach(Machine::kill);
      for (Machine each : others) {
        each.settings()
            .put(
                "raft-actors.node.initial-nodes",
                others.stream().map(Machine::rosterEntry).toList());
        each.start();
      }
      world.runFor(PATIENCE);
      var first = others.get(0).process();
      assertThat(first.state().map().nodes().get(2).host()).isEmpty();

      if (isReplaced) {
        NodeCall.join(site, lost);
      } else {
        var leave =
            CountingCluster.in(first, () -> first.node().cluster().leaveAnyway(new NodeId("n3")));
        world.runUntil(leave::isDone, PATIENCE);
        assertThat(leave).isCompletedWithValue(new ClusterChange.Accepted());
      }

      assertThat(
              world.runUntil(
                  () -> first.state().map().nodes().get(2).standing() == NodeStanding.GONE,
                  Duration.ofMinutes(2)))
          .isTrue();
    }
  }

  @Test
  void restoreThatSwitchesToRecording_takesWrites_withoutANodeThatIsLostAtOnce()
      throws IOException {
    byte[] backup =
        OldHeader.withLevel(SampleBackups.backup(true, Map.of(StateDisk.SETTING, true)), 5);
    try (World world = new World(1)) {
      Site site = restored(world, backup, Map.of(StateDisk.SETTING, true, Recording.SETTING, true));
      site.machines().get(2).retire();
      assertThat(site.machines().get(0).process().state().map().nodes().get(2).level())
          .isEqualTo(5);
      for (Machine each : site.machines().subList(0, 2)) {
        each.kill();
        each.start();
      }
      world.runFor(PATIENCE);

      var write = site.part(Clusters.class).clients().write(site.serving().get(0).process(), "k1");

      world.runUntil(write::isDone, PATIENCE);
      assertThat(write).isCompletedWithValue(true);
    }
  }

  private static Site restored(World world) throws IOException {
    return restored(world, SampleBackups.AFTER_A_SPLIT, Map.of());
  }

  private static Site restored(World world, byte[] backup, Map<String, Object> settings)
      throws IOException {
    Site site = SampleBackups.siteOf(world, 3, settings);
    for (Machine machine : site.machines()) {
      Restoring.atOnce(machine, backup);
      machine.start();
    }
    world.runUntil(() -> site.serving().size() == 3, PATIENCE);
    return site;
  }
}

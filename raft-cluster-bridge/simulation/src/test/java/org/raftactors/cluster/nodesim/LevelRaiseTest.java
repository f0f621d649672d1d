package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.nodesim.judges.Raises;
import org.raftactors.cluster.nodesim.levels.LowLevel;
import org.raftactors.cluster.nodesim.levels.OldHeader;
import org.raftactors.cluster.nodesim.levels.RaiseFault;
import org.raftactors.cluster.nodesim.levels.UpgradeAtRest;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.Restoring;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Storm;
import org.raftactors.cluster.nodesim.store.LastBatch;
import org.raftactors.internal.support.format.FormatLevel;

/** A new cluster begins at the newest level. An older cluster rises to the base level by itself. */
@Tag("long")
class LevelRaiseTest {

  private static final int BASE = FormatLevel.BASE;

  @Test
  void emptyCluster_hasTheNewestLevelAndAllZones_inItsFirstMap() {
    try (var cluster = new SteeredCluster(3, Map.of()).start()) {
      assertThat(raise(cluster, BASE)).isEqualTo(new ClusterChange.Accepted());
      assertThat(raise(cluster, FormatLevel.NEWEST + 1)).isInstanceOf(ClusterChange.Refused.class);

      var map = cluster.node(1).process().state().map();
      assertThat(map.version()).isEqualTo(1);
      assertThat(map.level()).isEqualTo(FormatLevel.NEWEST);
      assertThat(map.nodes()).extracting(MappedNode::zone).containsExactly("z1", "z2", "z0");
      assertThat(cluster.explain().summary()).doesNotContain("raise-level");
    }
  }

  @Test
  void olderCluster_reachesTheNewestLevel_whenTheOperatorRaisesIt() {
    try (var cluster = stoppedAt(1).start()) {
      cluster.pass(600);
      assertThat(levels(cluster.site)).containsOnly(BASE);
      assertThat(cluster.explain().summary()).contains("raise-level " + FormatLevel.NEWEST);

      assertThat(raise(cluster, FormatLevel.NEWEST)).isEqualTo(new ClusterChange.Accepted());
      cluster.pass(5);

      assertThat(levels(cluster.site)).containsOnly(FormatLevel.NEWEST);
    }
  }

  /** The first map has version 1, each node's level adds one, and the raise makes version 5. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void raise_goesOn_afterAPowerCutOfAllNodesAndTheLossOfOne(int version) {
    try (var cluster = stoppedAt(version)) {
      cluster.site.machines().forEach(each -> each.cutPower(LastBatch.ABSENT));
      cluster.node(3).retire();

      cluster.site.machines().forEach(Machine::start);
      cluster.pass(40);

      assertThat(levels(cluster.site)).containsExactly(BASE, BASE);
      assertThat(cluster.answer(cluster.clients.writeInSession(cluster.node(1).process(), "k1")))
          .isTrue();
    }
  }

  @Test
  void upgradedNodes_waitForAllMembers_whileTheirLevelIsLow() {
    try (var cluster = stoppedAt(2)) {
      cluster.site.machines().forEach(UpgradeAtRest::deleteTheFile);

      new UpgradeAtRest(cluster.site)
          .demandWaiting(List.of(cluster.node(1), cluster.node(2)), Duration.ofMinutes(2));

      assertThat(levels(cluster.start().site)).containsExactly(BASE, BASE, BASE);
      assertThat(cluster.site.machines()).allMatch(UpgradeAtRest::hasTheFile);
    }
  }

  @Test
  void upgradedNode_waitsForNoFurtherMember_afterOneHasPassedTheCheck() {
    try (var cluster = stoppedAt(2)) {
      UpgradeAtRest.deleteTheFile(cluster.node(2));

      assertThat(levelsWithoutTheThirdNode(cluster)).containsExactly(BASE, BASE);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void upgradedNodes_waitForNoMember_ifTheirLevelIsNotLow(boolean hasRisen) {
    try (var cluster = hasRisen ? stoppedAt(1) : new SteeredCluster(3, Map.of())) {
      cluster.start().site.machines().forEach(Machine::kill);
      cluster.site.machines().forEach(UpgradeAtRest::deleteTheFile);

      int level = hasRisen ? BASE : FormatLevel.NEWEST;
      assertThat(levelsWithoutTheThirdNode(cluster)).containsExactly(level, level);
      assertThat(UpgradeAtRest.hasTheFile(cluster.node(1))).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6, 7})
  void restoredCluster_risesFromTheLevelOfItsBackup(int level) throws IOException {
    try (World world = new World(1)) {
      Site site = SampleBackups.siteOf(world, 3, Map.of());
      for (Machine machine : site.machines()) {
        Restoring.atOnce(machine, OldHeader.withLevel(SampleBackups.AFTER_A_SPLIT, level));
        machine.start();
      }
      world.runFor(Duration.ofSeconds(30));

      assertThat(levels(site)).containsExactly(BASE, BASE, BASE);
    }
  }

  @Test
  void schedules_reachEachFaultOfTheRaise() {
    Map<String, Long> reached = new TreeMap<>();
    var shape = new Shape(3, 0, 1_000_000, Map.of("raft-actors.node.partitions", 1));
    List<String> goals =
        List.of(
            Raises.RISEN,
            UpgradeAtRest.WAITED,
            RaiseFault.MET + "KILL",
            RaiseFault.MET + "POWER_CUT",
            RaiseFault.MET + "WIDE_POWER_CUT",
            RaiseFault.MET + "CUT");
    for (long seed = 1; seed <= 40 && !reached.keySet().containsAll(goals); seed++) {
      Run.Outcome outcome =
          Run.until(
              LowLevel.of(new Schedule(seed, shape, 1, List.of())),
              counters -> counters.containsKey(Raises.RISEN) && counters.containsKey(Storm.BEGUN));
      assertThat(outcome.violation())
          .as("seed %s", seed)
          .matches(it -> it == null || it.judge().equals(Run.STOPPED));
      reached.putAll(outcome.counters());
    }
    assertThat(reached.keySet()).containsAll(goals);
  }

  private static SteeredCluster stoppedAt(int version) {
    var cluster = new SteeredCluster(3, Map.of());
    LowLevel.found(cluster.site);
    assertThat(LowLevel.stopAt(cluster.site, version)).as("stopped below the base level").isTrue();
    return cluster;
  }

  private static List<Integer> levelsWithoutTheThirdNode(SteeredCluster cluster) {
    cluster.node(1).start();
    cluster.node(2).start();
    cluster.pass(40);
    return levels(cluster.site);
  }

  private static ClusterChange raise(SteeredCluster cluster, int level) {
    return cluster.ask(cluster.node(1), node -> node.cluster().raiseLevel(level));
  }

  private static List<Integer> levels(Site site) {
    return site.serving().stream().map(it -> it.process().node().cluster().level()).toList();
  }
}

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
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.operator.Restoring;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.internal.support.format.Feature;

/** Only the creation of an empty cluster, or an operator, brings a cluster to the newest level. */
@Tag("long")
class NewestLevelTest {

  private static final int NEWEST = Feature.NEWEST_LEVEL;
  private static final Map<String, Object> DEFAULT = Map.of(NodeConfiguration.NEWEST_LEVEL, true);

  @Test
  void emptyCluster_hasTheNewestLevelAndAllZones_inItsFirstMap() {
    try (var cluster = new SteeredCluster(3, DEFAULT).start()) {
      var map = cluster.node(1).process().state().map();

      assertThat(map.version()).isEqualTo(1);
      assertThat(map.level()).isEqualTo(NEWEST);
      assertThat(map.nodes()).extracting(MappedNode::zone).containsExactly("z1", "z2", "z0");
      assertThat(cluster.explain().summary()).doesNotContain("raise-level");
    }
  }

  @Test
  void existingCluster_keepsItsLevel_untilTheOperatorRaisesIt() {
    try (var cluster = new SteeredCluster(3, DEFAULT)) {
      Machine first = cluster.node(1);
      cluster.node(3).settings().put(NodeConfiguration.NEWEST_LEVEL, false);
      cluster.start();
      cluster.site.machines().forEach(Machine::kill);
      cluster.node(3).settings().putAll(DEFAULT);
      cluster.start();
      var gate = first.process().state().releases().gate();
      gate.dataNeeds(Feature.FOUNDING_LEVEL);
      assertThat(gate.request(Feature.FOUNDING_LEVEL)).isFalse();
      assertThat(raise(cluster, NEWEST + 1).toString()).contains("must be from 1 to " + NEWEST);
      cluster.pass(60);
      assertThat(levels(cluster.site)).containsOnly(0);
      assertThat(cluster.explain().summary()).contains("raise-level " + NEWEST);
      assertThat(cluster.explain().findings()).noneMatch(it -> it.toString().contains("level"));

      assertThat(raise(cluster, NEWEST)).isEqualTo(new ClusterChange.Accepted());

      cluster.pass(5);
      assertThat(levels(cluster.site)).containsOnly(NEWEST);
      assertThat(cluster.explain().summary()).doesNotContain("raise-level");
    }
  }

  @Test
  void clusterAtTheLevelOfRelease060_staysThere_untilTheOperatorRaisesIt() {
    try (var cluster = new SteeredCluster(3, Map.of()).start()) {
      cluster.pass(5);
      assertThat(raise(cluster, 7)).isEqualTo(new ClusterChange.Accepted());
      cluster.site.machines().forEach(Machine::kill);
      cluster.site.machines().forEach(machine -> machine.settings().putAll(DEFAULT));
      cluster.start();
      assertThat(cluster.node(1).process().state().releases().gate().askFor(NEWEST)).isFalse();
      cluster.pass(60);
      assertThat(levels(cluster.site)).containsOnly(7);
      assertThat(cluster.explain().summary()).contains("format level 7", "raise-level " + NEWEST);

      assertThat(raise(cluster, NEWEST)).isEqualTo(new ClusterChange.Accepted());

      cluster.pass(5);
      assertThat(levels(cluster.site)).containsOnly(NEWEST);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restoredCluster_keepsTheLevelOfItsBackup(boolean wasSplit) throws IOException {
    byte[] backup = wasSplit ? SampleBackups.AFTER_A_SPLIT : SampleBackups.PLAIN;
    try (World world = new World(1)) {
      Site site = SampleBackups.siteOf(world, 1, DEFAULT);
      Restoring.atOnce(site.machines().get(0), backup);
      site.machines().get(0).start();
      world.runFor(Duration.ofSeconds(30));

      assertThat(levels(site)).containsOnly(wasSplit ? Feature.RESHAPING.level() : 0);
    }
  }

  private static ClusterChange raise(SteeredCluster cluster, int level) {
    return cluster.ask(cluster.node(1), node -> node.cluster().raiseLevel(level));
  }

  private static List<Integer> levels(Site site) {
    return site.serving().stream().map(it -> it.process().node().cluster().level()).toList();
  }
}

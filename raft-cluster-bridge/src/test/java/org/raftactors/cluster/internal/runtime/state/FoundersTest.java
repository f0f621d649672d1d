package org.raftactors.cluster.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.cluster.internal.map.bootstrap.Greeting;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.support.formation.ClusterView;
import org.raftactors.cluster.internal.support.settings.Roster;
import org.raftactors.internal.support.format.FormatLevel;

/** The first level of a cluster whose initial nodes may run different releases. */
class FoundersTest {

  private final Founders founders = new Founders();
  private final ClusterMap initial =
      ClusterMap.initial(
          new NodeRecord("c", 2, Map.of("n1", "s1", "n2", "s2"), ""),
          Roster.parse("k", List.of("n1@h1:1", "n2@h2:2")));

  @ParameterizedTest
  @CsvSource({
    "8, 8, the last release",
    "9, 9, the same release",
    "99, 9, a later release",
    "8 9, 8, a node that is upgraded meanwhile",
    "0, 0, a node without an offer",
    "0 8, 0, an offer that comes late",
    "8 0, 0, an offer that is taken back"
  })
  void emptyCluster_beginsAtALevelThatEveryFounderHasAlwaysRead(
      String hellos, int level, String which) {
    founders.beganEmpty("n1", "a");
    Stream.of(hellos.split(" ", -1)).map(Integer::valueOf).forEach(this::hear);

    assertThat(founders.command(initial).level().orElse(0)).as(which).isEqualTo(level);
    assertThat(founders.level(initial)).as(which).isEqualTo(Math.max(FormatLevel.BASE, level));
  }

  @Test
  void firstMap_hasEachFoundersOwnLevelAndZone() {
    founders.beganEmpty("n1", "a");
    hear(99);

    List<MappedNode> nodes = founders.command(initial).nodes();
    assertThat(nodes).map(MappedNode::level).containsExactly(FormatLevel.NEWEST, 99);
    assertThat(nodes).map(MappedNode::zone).containsExactly("a", "b");
  }

  @Test
  void cluster_beginsAtLevelZero_unlessThisProcessHasSeenItBeginEmpty() {
    hear(FormatLevel.NEWEST);

    assertThat(founders.command(initial).level()).isEmpty();
  }

  private void hear(int level) {
    founders.heard(
        new NodeCommand.Hello(
            1,
            "n1",
            1,
            1,
            false,
            new Greeting("n2", "s2", List.of(), 2, Optional.empty(), true, true, ""),
            new ClusterView(ClusterView.Standing.NONE, "", List.of(), 0),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            level,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            0,
            Optional.empty(),
            Optional.of("b").filter(any -> level > 0),
            true));
  }
}

package org.raftactors.cluster.internal.operations.balance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.operations.balance.LeaderReport.Traits;
import org.raftactors.cluster.internal.support.settings.Roster;
import org.raftactors.internal.support.format.FormatLevel;

class NodeTraitsTest {
  private static final ClusterMap MAP =
      ClusterMap.initial(
          new NodeRecord("c", 1, Map.of("a", "1", "b", "2", "c", "3"), ""),
          Roster.parse("nodes", List.of("a@127.0.0.1:1", "b@127.0.0.1:2", "c@127.0.0.1:3")));

  private final NodeTraits traits = new NodeTraits();

  private static LeaderReport ofOlderRelease(String node) {
    return new LeaderReport(new NodeId(node), 1, 0, 0, true, List.of(), Optional.empty());
  }

  private static LeaderReport names(String node, String zone) {
    return ofOlderRelease(node).with(new Traits(zone, false, Optional.empty(), Optional.empty()));
  }

  private String zoneAfter(LeaderReport... reports) {
    traits.update(List.of(reports), MAP);
    return traits.preference().zone();
  }

  @Test
  void zone_isTheOneThatMostNodesNameOrTheFirstOfATie() {
    assertThat(zoneAfter(names("a", "x"), names("b", "y"), names("c", "y"))).isEqualTo("y");
    assertThat(zoneAfter(names("a", "y"), names("b", "x"), names("c", ""))).isEqualTo("x");
    assertThat(zoneAfter(names("a", ""), names("b", ""), names("c", "y"))).isEqualTo("y");
    assertThat(traits.mistake(MAP)).get().asString().contains("disagree", "c: \"y\"");
  }

  @Test
  void zone_isNotCalledUnknown_untilTheZonesOfAllNodesAreKnown() {
    zoneAfter(names("a", "x"), names("b", "x"));
    assertThat(traits.mistake(introduced("a", "b"))).isEmpty();

    zoneAfter(names("a", "x"), names("b", "x"), names("c", "x"));
    assertThat(traits.mistake(introduced("a", "b"))).isEmpty();
    assertThat(traits.mistake(introduced("a", "b", "c"))).get().asString().contains("no node has");
  }

  /** Returns the map after some nodes have written their levels and the zone "y" into it. */
  private static ClusterMap introduced(String... nodes) {
    ClusterMap map = MAP;
    for (MappedNode node : MAP.nodes()) {
      if (List.of(nodes).contains(node.id().value())) {
        map = map.with(node.at(node.host(), node.port(), FormatLevel.NEWEST).in("y"));
      }
    }
    return map;
  }

  @Test
  void silentNode_keepsItsVote() {
    zoneAfter(names("a", "x"), names("b", "y"), names("c", "y"));
    assertThat(zoneAfter(names("a", "x"), names("b", "y"))).isEqualTo("y");
  }

  @Test
  void nodesOfAnOlderRelease_neitherVoteNorDisagree() {
    assertThat(zoneAfter(names("a", "x"), ofOlderRelease("b"), ofOlderRelease("c"))).isEqualTo("x");
    assertThat(traits.mistake(MAP)).isEmpty();
  }
}

package org.raftactors.cluster.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.RecoveredMap;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.support.settings.Roster;
import org.raftactors.internal.support.format.FormatLevel;

/** The way of a node into the cluster's map. */
class AdmissionsTest {

  private static final NodeCommand.JoinRequest REQUEST =
      new NodeCommand.JoinRequest(
          1, "n4", "s4", "h4", 4, FormatLevel.NEWEST, "n2", Optional.empty(), Optional.empty());

  /** A cluster of which node n2 has never run this release. */
  private static ClusterMap upgradedWithoutN2() {
    NodeRecord record = new NodeRecord("c", 2, Map.of("n1", "s1", "n2", "s2", "n3", "s3"), "");
    ClusterMap map =
        ClusterMap.initial(record, Roster.parse("k", List.of("n1@h1:1", "n2@h2:2", "n3@h3:3")));
    for (String upgraded : List.of("n1", "n3")) {
      MappedNode node = Optional.ofNullable(map.node(new NodeId(upgraded))).orElseThrow();
      map =
          Planner.after(
              map,
              new SystemCommand.PutNode(
                  map.version(), node.at(node.host(), node.port(), FormatLevel.NEWEST)));
    }
    return map;
  }

  @Test
  void replacement_goesOn_whileTheMapLacksTheOldNodesAddress() {
    ClusterMap map =
        RecoveredMap.assumed(new NodeRecord("c", 2, Map.of("n1", "s1", "n2", "s2"), ""));

    MappedNode old = Planner.after(map, Admissions.next(map, REQUEST).orElseThrow()).nodes().get(1);

    assertThat(old.level()).isEqualTo(FormatLevel.BASE);
    assertThat(Addresses.mapped(old).host()).isEmpty();
  }

  @Test
  void deadNode_doesNotHoldUpItsOwnReplacement_whenItsReleaseWasOlder() {
    ClusterMap map = upgradedWithoutN2();
    List<SystemCommand> commands = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      Optional<SystemCommand> next = Admissions.next(map, REQUEST);
      if (next.isPresent()) {
        commands.add(next.get());
        map = Planner.after(map, next.get());
      }
    }

    assertThat(commands).hasSize(3);
    assertThat(map.node(new NodeId("n4")))
        .isNotNull()
        .satisfies(node -> assertThat(node.standing()).isEqualTo(NodeStanding.JOINING))
        .satisfies(node -> assertThat(node.replaces()).contains(new NodeId("n2")));
  }
}

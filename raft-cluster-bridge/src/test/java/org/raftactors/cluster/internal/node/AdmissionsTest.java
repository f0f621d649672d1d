package org.raftactors.cluster.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.RecoveredMap;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.internal.support.format.FormatLevel;

/** The way of a node into the cluster's map. */
class AdmissionsTest {

  private static final NodeCommand.JoinRequest REQUEST =
      new NodeCommand.JoinRequest(
          1, "n4", "s4", "h4", 4, FormatLevel.NEWEST, "n2", Optional.empty(), Optional.empty());

  @Test
  void replacement_goesOn_whileTheMapLacksTheOldNodesAddress() {
    ClusterMap map =
        RecoveredMap.assumed(new NodeRecord("c", 2, Map.of("n1", "s1", "n2", "s2"), ""));

    map = Planner.after(map, Admissions.next(map, REQUEST).orElseThrow());
    assertThat(Addresses.mapped(map.nodes().get(1)).host()).isEmpty();

    map = Planner.after(map, Admissions.next(map, REQUEST).orElseThrow());
    assertThat(map.nodes().get(2).replaces()).contains(new NodeId("n2"));
  }
}

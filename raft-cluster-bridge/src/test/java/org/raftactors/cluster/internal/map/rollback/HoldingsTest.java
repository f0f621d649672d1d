package org.raftactors.cluster.internal.map.rollback;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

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
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.support.settings.Roster;

class HoldingsTest {

  private static Whereabouts at(String host, long version) {
    Roster roster = Roster.parse("nodes", List.of("n1@" + host + ":1"));
    NodeRecord cluster = new NodeRecord("c", 1, Map.of("n1", "s1"), "");
    return Whereabouts.of(ClusterMap.initial(cluster, roster).withVersion(version));
  }

  /** An answer of a node that lags may come late. */
  @Test
  void olderWhereabouts_replaceNoNewerOnes() {
    Holdings holdings = new Holdings();
    assertThat(holdings.follow(at("a", 5))).isTrue();
    assertThat(holdings.follow(at("b", 7))).isTrue();
    assertThat(holdings.follow(at("a", 6))).isFalse();
    assertThat(holdings.whereabouts()).contains(at("b", 7));
    assertThat(holdings.follow(at("b", 8))).isFalse(); // nothing to write down
    assertThat(holdings.whereabouts()).contains(at("b", 8));
    assertThat(holdings.follow(at("c", 9))).isTrue();
  }

  @Test
  void newWhereabouts_areWritten_whenTheNodeStopsBeforeItsNextInterval() {
    Machines.Disk disk = new Machines.Disk("s1");
    Machines.Incarnation process = new Machines("n1").start("n1", disk, "a1");
    process.written();
    process.memory.follow(at("b", 7));

    process.execute(process.memory.stop());
    process.written();

    assertThat(disk.notes.whereabouts()).contains(at("b", 7));
  }

  /** Three nodes hold replicas. With the dead one, its successor would be missed, too. */
  @Test
  void nodeThatIsReplaced_isNotWaitedFor() {
    NodeRecord cluster = new NodeRecord("c", 1, Map.of("n1", "s1", "n2", "s2", "n3", "s3"), "");
    ClusterMap map =
        ClusterMap.initial(cluster, Roster.parse("k", List.of("n1@a:1", "n2@b:1", "n3@c:1")));
    MappedNode dead = requireNonNull(map.node(new NodeId("n2")));
    SystemCommand leave =
        new SystemCommand.PutNode(0, dead.as(NodeStanding.LEAVING), Optional.of(2));

    assertThat(Whereabouts.holders(map)).hasSize(3);
    assertThat(Whereabouts.holders(Planner.after(map, leave)))
        .containsExactly(new NodeId("n1"), new NodeId("n3"));
  }
}

package org.raftactors.cluster.internal.runtime.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.core.membership.ReplicaId;

/** Replicas on n1, by a map that has given ids up to r3 and wants r2 there. */
class HostingRulesTest {

  private static boolean isOver(long replica) {
    ClusterMap first = SystemPartitionTest.initial();
    NodeId self = new NodeId("n1");
    MappedPartition system =
        new MappedPartition(
            ClusterMap.SYSTEM,
            Optional.empty(),
            Optional.empty(),
            1,
            first.system().genesis(),
            List.of(new MappedReplica(new ReplicaId(2), self, ReplicaRole.VOTER)),
            3);
    ClusterMap map =
        first.with(
            new Whereabouts(
                1, first.nodes(), system, List.of(), 0, Optional.empty(), Optional.empty()));
    return HostingRules.isOver(map, self, ClusterMap.SYSTEM, new ReplicaId(replica));
  }

  @Test
  void successor_stops_whenItsMoveWasGivenUp() {
    assertThat(isOver(1)).as("predecessor").isTrue();
    assertThat(isOver(2)).as("wanted").isFalse();
    assertThat(isOver(3)).as("given up").isTrue();
    assertThat(isOver(4)).as("younger than the map").isFalse();
  }
}

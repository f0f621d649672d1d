package org.raftactors.cluster.internal.map.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.support.settings.Roster;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.util.KeySpace;

class ClusterMapTest {

  /** In neither the order of their ids nor that of the record. */
  private static final Roster ROSTER =
      Roster.parse("nodes", List.of("n3@third:3", "n1@first:1", "n2@second:2"));

  private static ClusterMap initial(int partitions) {
    Map<String, String> stores = Map.of("n2", "s2", "n3", "s3", "n1", "s1");
    return ClusterMap.initial(new NodeRecord("c", partitions, stores, ""), ROSTER);
  }

  @Test
  void initialMap_hasTheReplicasThatStoresHold() {
    ClusterMap map = initial(5);

    assertThat(map.partitions().all()).hasSize(5);
    for (MappedPartition partition : map.partitions().all()) {
      assertThat(partition.genesis().voters())
          .containsExactly(new ReplicaId(1), new ReplicaId(2), new ReplicaId(3));
      assertThat(partition.lastReplica()).isEqualTo(3);
      for (long stored = 1; stored <= 3; stored++) {
        ReplicaId id = new ReplicaId(stored);
        NodeId node = new NodeId("n" + stored);
        assertThat(partition.replicaOn(node))
            .isEqualTo(partition.replica(id))
            .isEqualTo(new MappedReplica(id, node, ReplicaRole.VOTER));
      }
    }
  }

  @Test
  void initialMap_hasTheNodesOfTheRecord_withTheirAddresses() {
    ClusterMap map = initial(1);

    assertThat(map.version()).isZero();
    assertThat(map.nodes()).extracting(node -> node.id().value()).containsExactly("n1", "n2", "n3");
    assertThat(map.node(new NodeId("n2")))
        .isEqualTo(
            new MappedNode(new NodeId("n2"), "s2", "second", 2, "", 0, true, NodeStanding.UP));
    assertThat(map.node(new NodeId("n4"))).isNull();
  }

  @Test
  void initialMap_isRefused_withoutTheAddressOfANode() {
    NodeRecord record = new NodeRecord("c", 1, Map.of("n1", "s1", "n4", "s4"), "");

    assertThatThrownBy(() -> ClusterMap.initial(record, ROSTER))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("lacks node n4 of cluster c");
  }

  @Test
  void positions_belongToThePartitionsOfTheirKeys() {
    Random random = new Random(1);
    for (int partitions : new int[] {1, 2, 3, 7, 64, 1_000}) {
      PartitionTable table = initial(partitions).partitions();
      KeySpace keys = new KeySpace(partitions);
      for (int i = 0; i < 1_000; i++) {
        long position = i == 0 ? -1 : i == 1 ? 0 : random.nextLong();
        MappedPartition owner = table.at(position);
        assertThat(owner.id()).isEqualTo(keys.initialPartition(position));
        assertThat(owner.range().orElseThrow().contains(position)).isTrue();
        assertThat(table.get(owner.id())).isSameAs(owner);
      }
      assertThat(table.get(new PartitionId(0))).isNull();
      assertThat(table.get(new PartitionId(partitions + 1L))).isNull();
    }
  }
}

package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.nodesim.network.Network;

/** A node that hears nobody still gossips, and so can make Pekko suspect all nodes. */
@Tag("long")
class DeafReplicaTest {
  private static final PartitionId P1 = new PartitionId(1);

  @Test
  void nodeWithoutAReplica_writes_whileTheFirstReplicaHearsNobody() {
    try (var cluster = new CountingCluster(4, Map.of("raft-actors.node.partitions", 1))) {
      var first = cluster.first().process();
      cluster.await(
          CountingCluster.in(first, () -> first.node().cluster().partitions().replicate(P1, 3)),
          60);
      cluster.pass(20);
      List<String> holders =
          first.state().map().partition(P1).replicas().stream()
              .map(each -> each.node().value())
              .toList();
      var at =
          cluster.site.machines().stream()
              .filter(each -> !holders.contains(each.nodeId()))
              .findFirst()
              .orElseThrow()
              .process();
      Set<String> others = new TreeSet<>(Set.of("n1", "n2", "n3", "n4"));
      others.remove(holders.get(0));

      cluster.site.network().add(Network.Fault.cut(others, Set.of(holders.get(0))));
      cluster.pass(30);

      Set<NodeId> all = Set.copyOf(holders.stream().map(NodeId::new).toList());
      var write =
          CountingCluster.in(
              at,
              () -> {
                at.state().presence().suspect(all); // Whether that gossip arrives is up to chance.
                return at.client("k").propose("k", "k x");
              });

      assertThat(cluster.await(write, 60)).isInstanceOf(ProposalResult.Committed.class);
    }
  }
}

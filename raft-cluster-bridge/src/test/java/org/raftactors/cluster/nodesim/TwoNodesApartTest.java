package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.network.Network;

/** With replication factor 1, one of two nodes can form a second Pekko cluster on its own. */
@Tag("long")
class TwoNodesApartTest {

  @Test
  void nodeWithoutData_keepsRunning_whileTheSystemPartitionNeedsIt() {
    try (var cluster = new CountingCluster(2, Map.of("raft-actors.node.partitions", 1))) {
      var first = cluster.first().process();
      cluster.await(CountingCluster.in(first, () -> first.node().cluster().replicate(1)), 30);
      cluster.pass(10);
      int place = first.state().holders().get(0).value().equals("n1") ? 0 : 1;
      Machine holder = cluster.site.machines().get(place);
      Machine other = cluster.site.machines().get(1 - place);
      var needed = other.process();

      cluster.site.network().add(Network.Fault.cut(Set.of(other.name()), Set.of(holder.name())));
      holder.kill();
      holder.start();
      cluster.pass(90);

      assertThat(other.process()).isSameAs(needed);
      assertThat(cluster.world.trace().lines())
          .anyMatch(line -> line.contains("but keeps running"));
    }
  }
}

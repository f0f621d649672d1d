package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.Room;
import org.raftactors.cluster.nodesim.network.Network;

/** With replication factor 1, a node can form a second Pekko cluster on its own. */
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

  @Test
  void nodeApart_keepsRunning_whileAnotherOfThreeNodesIsStopping() {
    try (var cluster = new CountingCluster(3, Map.of("raft-actors.node.partitions", 1))) {
      List<Machine> others = new ArrayList<>(cluster.site.machines());
      Machine holder = separateTheHolder(cluster, others);
      var apart = holder.process();
      var stopping = others.get(0).process();
      cluster.site.network().heal();
      cluster.await(CountingCluster.in(stopping, () -> stopping.node().cluster().replicate(3)), 30);
      cluster.pass(12);

      stopping.state().markStopping();
      cluster.pass(40);
      assertThat(holder.process()).isSameAs(apart);

      others.get(0).kill();
      others.get(0).start();
      cluster.pass(60);
      // The restarted node may join either cluster, and then the remaining node gives way.
      assertThat(cluster.world.trace().lines())
          .anyMatch(line -> line.contains("shutting down: this node is in another Pekko cluster"));
    }
  }

  @Test
  void leavingNode_keepsRunning_whileItHasTheOnlyVoterOfAPartition() {
    try (var cluster = new CountingCluster(3, Map.of("raft-actors.node.partitions", 1))) {
      List<Machine> others = new ArrayList<>(cluster.site.machines());
      Machine holder = separateTheHolder(cluster, others);
      var apart = holder.process();
      var asked = others.get(0).process();
      cluster.site.network().heal();
      cluster.await(
          CountingCluster.in(asked, () -> asked.node().cluster().partitions().create("other", 1)),
          30);
      others.forEach(each -> each.room().ofTheStore().setFreeSpace(Room.RESERVE * 3 / 4));
      cluster.pass(6);

      NodeId id = new NodeId(holder.nodeId());
      cluster.await(CountingCluster.in(asked, () -> asked.node().cluster().leaveAnyway(id)), 30);
      cluster.pass(40);

      assertThat(asked.state().holders()).isNotEmpty().doesNotContain(id);
      assertThat(holder.process()).isSameAs(apart);
    }
  }

  /** Puts the only node with data into its own Pekko cluster, and takes it out of the list. */
  private static Machine separateTheHolder(CountingCluster cluster, List<Machine> others) {
    var first = cluster.first().process();
    cluster.await(CountingCluster.in(first, () -> first.node().cluster().replicate(1)), 30);
    cluster.pass(20);
    String holderId = first.state().holders().get(0).value();
    Machine holder = others.remove(others.stream().map(Machine::nodeId).toList().indexOf(holderId));
    others.forEach(
        each ->
            cluster.site.network().add(Network.Fault.cut(Set.of(each.name()), Set.of(holderId))));
    holder.kill();
    holder.start();
    cluster.pass(30);
    return holder;
  }
}

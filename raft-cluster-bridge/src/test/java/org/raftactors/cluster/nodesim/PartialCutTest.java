package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;

/** Two of three nodes are cut from each other, and each node leads one of three partitions. */
@Tag("long")
class PartialCutTest {

  @Test
  void onlyRequestsToALeaderBeyondTheCut_fail() {
    try (World world = new World(1)) {
      Clusters clusters = new Clusters();
      Shape shape = new Shape(3, 0, 1_000_000, Map.of("raft-actors.node.partitions", 3));
      Site site = new Site(world, shape, clusters::observer);
      clusters.begin(site);
      site.addFounders();
      site.machines().forEach(Machine::start);
      world.runFor(Duration.ofSeconds(3));
      site.network().add(Network.Fault.cut(Set.of("n1"), Set.of("n2")));
      site.network().add(Network.Fault.cut(Set.of("n2"), Set.of("n1")));

      Progress progress = new Progress(site, Clients.KEYS, clusters.clients()::writeAndRead);

      assertThat(progress.demand()).hasSize(9);
      assertThat(world.counters()).containsEntry("excused: cut from the leader", 2L);
    }
  }
}

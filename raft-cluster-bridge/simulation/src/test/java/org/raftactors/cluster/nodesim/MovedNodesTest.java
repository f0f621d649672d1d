package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.operator.NodeCall;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;

/** One node has taken the address of another node, and the cluster map has yet to say so. */
@Tag("long")
class MovedNodesTest {

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @Test
  void joinerWithTheNewAddresses_isNotRefused() {
    try (World world = new World(1)) {
      Clusters clusters = new Clusters();
      Shape shape = new Shape(2, 0, 1_000_000, Map.of("raft-actors.node.partitions", 1));
      Site site = new Site(world, shape, clusters::observer);
      clusters.begin(site);
      site.addFounders();
      List<Machine> founders = List.copyOf(site.machines());
      founders.forEach(Machine::start);
      world.runUntil(() -> site.serving().size() == 2, PATIENCE);
      // The cluster takes n3 in, and n3 does not get the answer.
      site.network().add(Network.Fault.cut(Set.of("n1", "n2"), Set.of("n3")));
      Machine joiner = NodeCall.join(site, null);
      world.runFor(Duration.ofSeconds(10));
      site.machines().forEach(Machine::kill);
      site.network().heal();

      founders.get(1).moveTo(founders.get(0).host());
      founders.get(0).moveTo("10.0.1.1");
      List<String> roster = founders.stream().map(Machine::rosterEntry).toList();
      for (Machine machine : site.machines()) {
        machine.settings().put("raft-actors.node.initial-nodes", roster);
        machine.start();
      }
      // Slow disks keep the old addresses in the map for a while.
      founders.forEach(each -> each.device().syncTime(Duration.ofMillis(400), Duration.ZERO));
      world.runFor(Duration.ofSeconds(20));
      founders.forEach(each -> each.device().syncTime(Duration.ofMillis(1), Duration.ZERO));

      world.runUntil(() -> site.serving().contains(joiner) || !joiner.isWanted(), PATIENCE);
      assertThat(site.serving()).contains(joiner);
    }
  }

  @Test
  void founderWithoutAMap_doesNotWaitForListedNodesThatHaveYetToJoin() {
    try (World world = new World(1)) {
      Clusters clusters = new Clusters();
      Shape shape = new Shape(1, 0, 1_000_000, Map.of("raft-actors.node.partitions", 1));
      Site site = new Site(world, shape, clusters::observer);
      clusters.begin(site);
      site.addFounders();
      Machine founder = site.machines().get(0);
      founder.start();
      world.runUntil(() -> site.serving().contains(founder), PATIENCE);
      founder.kill();
      NodeCall.join(site, null);
      NodeCall.join(site, null);

      List<String> roster = site.machines().stream().map(Machine::rosterEntry).toList();
      founder.settings().put("raft-actors.node.initial-nodes", roster);
      founder.start();

      assertThat(world.runUntil(() -> site.serving().size() == 3, PATIENCE)).isTrue();
    }
  }
}

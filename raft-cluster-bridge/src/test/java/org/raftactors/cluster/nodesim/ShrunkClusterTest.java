package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.Calls;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;

/** A cluster of two nodes shrinks to one node, which must then start without the other node. */
class ShrunkClusterTest {

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /** With these hellos, the removal would take less time than the next write of the notes. */
  private static final Map<String, Object> RARE_HELLOS =
      Map.of("raft-actors.node.partitions", 1, "raft-actors.node.hello-interval", "5s");

  @Test
  void lastNode_startsAgain_whenItIsKilledAsTheOtherNodeEnds() {
    try (World world = new World(1)) {
      Clusters clusters = new Clusters();
      Site site = new Site(world, new Shape(2, 0, 1_000_000, RARE_HELLOS), clusters::observer);
      clusters.begin(site);
      site.addFounders();
      site.machines().forEach(Machine::start);
      assertThat(world.runUntil(() -> site.serving().size() == 2, PATIENCE)).isTrue();
      Machine staying = site.machines().get(0);
      Machine leaving = site.machines().get(1);
      world.runFor(Duration.ofSeconds(61)); // just after a hello
      NodeId id = new NodeId(leaving.nodeId());
      var unused = Calls.send(staying, "leave", cluster -> cluster.leaveAnyway(id));
      assertThat(world.runUntil(() -> !leaving.isUp(), PATIENCE)).isTrue();

      staying.kill();
      staying.start();

      assertThat(world.runUntil(() -> site.serving().contains(staying), PATIENCE)).isTrue();
    }
  }
}

package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.Calls;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * A node returns after the cluster has taken away its last replica, that of the system partition.
 */
@Tag("long")
class ReturningNodeTest {

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @Test
  void nodeWithoutAnyReplica_startsAndFollowsTheMap() {
    try (World world = new World(1)) {
      Map<String, Object> settings =
          Map.of("raft-actors.node.partitions", 1, "raft-actors.node.repair-after", "10s");
      Clusters clusters = new Clusters();
      Site site = new Site(world, new Shape(4, 0, 1_000_000, settings), clusters::observer);
      clusters.begin(site);
      site.addFounders();
      site.machines().forEach(Machine::start);
      world.runUntil(() -> site.serving().size() == 4, PATIENCE);
      var unused = Calls.send(site.machines().get(0), "replicate", cluster -> cluster.replicate(3));
      world.runFor(Duration.ofSeconds(10));
      Machine idle =
          site.machines().stream().filter(each -> !holdsAReplica(each)).findFirst().orElseThrow();
      idle.kill();
      world.runFor(Duration.ofSeconds(20));

      idle.start();

      assertThat(world.runUntil(() -> site.serving().contains(idle), PATIENCE)).isTrue();
      Machine other =
          site.serving().stream().filter(each -> each != idle).findFirst().orElseThrow();
      var unusedToo = Calls.send(other, "replicate", cluster -> cluster.replicate(4));
      world.runFor(Duration.ofSeconds(15));
      assertThat(holdsAReplica(idle)).isTrue();
    }
  }

  private static boolean holdsAReplica(Machine machine) {
    return machine.process().node().cluster().partitions().list().get(0).replicas().stream()
        .anyMatch(replica -> replica.node().value().equals(machine.nodeId()));
  }
}

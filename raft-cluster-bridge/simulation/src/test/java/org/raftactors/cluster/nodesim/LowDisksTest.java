package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.Room;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;

/** Two of three nodes are below {@code min-free-disk}, so only the third node can take writes. */
@Tag("long")
class LowDisksTest {

  @Test
  void leaderships_reachTheOnlyNodeWithRoom() {
    try (World world = new World(1)) {
      Clusters clusters = new Clusters();
      Shape shape = new Shape(3, 0, 1_000_000, Map.of("raft-actors.node.partitions", 3));
      Site site = new Site(world, shape, clusters::observer);
      clusters.begin(site);
      site.addFounders();
      site.machines().forEach(Machine::start);
      world.runFor(Duration.ofSeconds(2));
      site.machines()
          .subList(0, 2)
          .forEach(each -> each.room().ofTheStore().setFreeSpace(Room.RESERVE * 3 / 4));
      world.runFor(Duration.ofSeconds(2));

      Set<String> unwritten = new TreeSet<>(Clients.KEYS);
      for (int second = 0; second < 20 && !unwritten.isEmpty(); second++) {
        for (String key : List.copyOf(unwritten)) {
          var unused =
              clusters
                  .clients()
                  .write(site.machines().get(2).process(), key)
                  .thenAccept(done -> unwritten.removeIf(each -> done && each.equals(key)));
        }
        world.runFor(Duration.ofSeconds(1));
      }

      assertThat(unwritten).isEmpty();
    }
  }
}

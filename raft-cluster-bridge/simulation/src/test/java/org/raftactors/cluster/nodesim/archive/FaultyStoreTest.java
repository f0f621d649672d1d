package org.raftactors.cluster.nodesim.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.operations.archive.LogArchive;
import org.raftactors.cluster.nodesim.archive.FaultyStore.Trouble;
import org.raftactors.cluster.nodesim.judges.Chronicle;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;

class FaultyStoreTest {

  @Test
  void archiver_goesOn_afterEachKindOfFailure() throws IOException {
    try (World world = new World(1)) {
      Map<String, Object> settings =
          Map.of("raft-actors.log-archive.directory", "any", "raft-actors.log-archive.every", "1s");
      Shape shape = new Shape(1, 0, 1_000_000, settings);
      Site site = new Site(world, shape, new Chronicle(world, "a")::observer);
      FaultyStore store = FaultyStore.addTo(site);
      site.addFounders();
      site.machines().forEach(Machine::start);

      store.add(new Trouble(null, 0.1, 0.1, Duration.ofMillis(200)));
      world.runFor(Duration.ofMinutes(4));

      assertThat(world.counters())
          .containsKeys(
              "store: failed put",
              "store: failed put with a part stored",
              "store: failed put with all stored",
              "store: failed get",
              "store: failed get in the middle",
              "store: object torn");
      assertThat(LogArchive.in(store.intact(), any -> true, progress -> {}).values())
          .singleElement()
          .satisfies(archive -> assertThat(archive.points()).hasSizeGreaterThan(10));
    }
  }
}

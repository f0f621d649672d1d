package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.ArchivedCluster.SETTINGS;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.fixtures.files.SimulatedDisk;

/** Nodes that start from copies of all disks keep their cluster's id, and its archive's place. */
@Tag("long")
class CopiedDisksArchiveTest {

  @SuppressWarnings("NullAway.Init") // JUnit sets it.
  @TempDir
  Path scratch;

  @Test
  void copyOfAllDisks_leavesTheArchiveOfItsOriginalAlone() throws IOException {
    try (var archived = new ArchivedCluster(scratch, Map.of())) {
      ApplicationCluster cluster = archived.cluster.start();
      List<Machine> machines = cluster.site.machines();
      archived.write("a");
      archived.awaitPoint();
      machines.forEach(Machine::kill);
      List<SimulatedDisk.Copy> copies =
          machines.stream().map(each -> each.state().addTo(each.disk().copy())).toList();
      cluster.start();
      archived.write("b");
      archived.awaitPoint();
      for (int i = 0; i < machines.size(); i++) {
        machines.get(i).putBack(copies.get(i));
        machines.get(i).settings().put(SETTINGS + "keep", "20s");
      }
      List<String> objects = archived.store.named("");

      cluster.start();
      archived.write("x");
      archived.write("y");
      cluster.pass(30);

      archived.assertLatest("a b ");
      assertThat(archived.store.named("")).isEqualTo(objects);
      assertThat(archived.alarms()).anyMatch(text -> text.contains("a new place"));

      machines.forEach(Machine::kill);
      archived.store.objects.clear();
      cluster.start();
      archived.awaitPoint();
      archived.assertLatest("a x y ");
    }
  }
}

package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.nodesim.archive.FaultyStore;
import org.raftactors.cluster.nodesim.machine.Machine;

/** Initial nodes without data, whose settings allow a new cluster and name a log archive. */
@Tag("long")
class FoundingCheckTest {

  private static final Map<String, Object> SETTINGS =
      Map.of(
          ArchivedCluster.SETTINGS + "directory",
          "memory",
          ArchivedCluster.SETTINGS + "founding-check",
          "30s",
          "raft-actors.node.bootstrap",
          true);

  private final List<String> refusals = new ArrayList<>();

  private void startWithoutData(ApplicationCluster cluster, List<Machine> machines) {
    refusals.clear();
    machines.forEach(Machine::wipe);
    cluster.pass(10); // The last messages of the old processes are gone.
    for (Machine machine : machines) {
      machine.settings().putAll(SETTINGS);
      machine.start();
      cluster.pass(5);
    }
    cluster.until("all are refused", () -> refusals.size() == machines.size());
  }

  private void noteRefusals(ApplicationCluster cluster) {
    cluster.site.machines().forEach(each -> each.onExit(exit -> refusals.add(exit.reason())));
  }

  @Test
  void emptyCluster_isRefused_whenAllDisksAreMissingAndTheArchiveIsUsed() {
    try (ArchivedCluster archived = new ArchivedCluster(Path.of("unused"), SETTINGS)) {
      ApplicationCluster cluster = archived.cluster;
      noteRefusals(cluster);
      cluster.node(1).start();
      cluster.node(2).start();
      cluster.pass(40);
      cluster.start();
      archived.awaitPoint();

      startWithoutData(cluster, List.of(cluster.node(1)));
      assertThat(refusals)
          .singleElement()
          .asString()
          .contains("replaces")
          .doesNotContain("archive");

      startWithoutData(cluster, cluster.site.machines());
      assertThat(refusals).allMatch(text -> text.contains("archive in memory already holds"));

      archived.store.objects.clear();
      cluster.start();
    }
  }

  @Test
  void singleNode_isRefused_untilTheArchiveIsReadAndEmpty() {
    try (ApplicationCluster cluster = new ApplicationCluster(1, SETTINGS)) {
      FaultyStore store = FaultyStore.addTo(cluster.site);
      noteRefusals(cluster);
      cluster.start();
      cluster.until("a segment", () -> !store.intact().named(".segment.").isEmpty());

      startWithoutData(cluster, cluster.site.machines());
      assertThat(refusals).singleElement().asString().contains("archive in bucket already holds");

      store.intact().unlisted = any -> true;
      startWithoutData(cluster, cluster.site.machines());
      assertThat(refusals).singleElement().asString().contains("archive in bucket already holds");
      store.intact().unlisted = any -> false;

      var death = new FaultyStore.Trouble(null, 1, 0, Duration.ZERO);
      for (var trouble :
          List.of(death, new FaultyStore.Trouble(null, 0, 0, Duration.ofDays(1000)))) {
        store.add(trouble);
        startWithoutData(cluster, cluster.site.machines());
        assertThat(refusals)
            .singleElement()
            .asString()
            .contains("cannot be read", "founding-check = 0s");
        store.remove(trouble);
      }

      store.intact().objects.keySet().retainAll(List.of("newest-cluster"));
      store.add(death);
      cluster.world.after(Duration.ofSeconds(15), () -> store.remove(death));
      cluster.start();
      assertThat(refusals).hasSize(1);
    }
  }
}

package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.ApplicationCluster.KEYS;
import static org.raftactors.cluster.nodesim.ArchivedCluster.SETTINGS;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.cluster.purge.NodePurge;

/** The log archive together with other features, with a narrow link and with a large store. */
@Tag("long")
class ArchiveHazardsTest {

  @SuppressWarnings("NullAway.Init") // JUnit sets it.
  @TempDir
  Path scratch;

  private ArchivedCluster start(Map<String, Object> settings) {
    ArchivedCluster archived = new ArchivedCluster(scratch, settings);
    archived.cluster.start();
    return archived;
  }

  private static void restartAll(ApplicationCluster cluster) {
    cluster.site.machines().forEach(Machine::kill);
    cluster.start();
  }

  private static void snapshotEverywhere(ApplicationCluster cluster, int partition) {
    for (Machine each : cluster.site.serving()) {
      NodeProcess at = each.process();
      cluster.answer(
          ApplicationCluster.send(
              at, () -> at.node().takeSnapshot(new PartitionId(partition), Duration.ofSeconds(5))));
    }
  }

  /** The present code need not read commands that a snapshot has covered for long. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void newArchive_beginsWithABase_whenASnapshotCoversOldCommands(boolean onDisk)
      throws IOException {
    Map<String, Object> settings =
        new TreeMap<>(onDisk ? Map.of(StateDisk.SETTING, true) : Map.of());
    settings.put(SETTINGS + "directory", "");
    try (var archived = start(settings)) {
      ApplicationCluster cluster = archived.cluster;
      archived.write("a");
      snapshotEverywhere(cluster, 1);
      cluster.site.machines().forEach(each -> each.settings().put(SETTINGS + "directory", "m"));
      restartAll(cluster);
      archived.awaitPoint();

      assertThat(archived.store.named(".base.")).singleElement().asString().contains(".base.1.");
      archived.assertLatest("a ");
      assertThat(archived.alarms()).isEmpty();
    }
  }

  @Test
  void burstAfterAQuietTime_leavesNoGap_whenOneSnapshotIsKept() throws IOException {
    try (var archived =
        start(
            Map.of(
                SETTINGS + "every",
                "10s",
                "raft-actors.partition.snapshots-kept",
                1,
                "raft-actors.partition.log-kept-entries",
                1))) {
      archived.write("a");
      archived.cluster.pass(40);
      archived.awaitPoint();

      archived.write("b");
      archived.write("c");
      snapshotEverywhere(archived.cluster, 1);
      archived.awaitPoint();

      assertThat(archived.alarms()).isEmpty();
      archived.assertLatest("a b c ");
    }
  }

  @Test
  void purge_waitsForTheArchiver_whenItHasNoGrace() throws IOException {
    try (var archived = start(Map.of(SETTINGS + "every", "10s"))) {
      ApplicationCluster cluster = archived.cluster;
      cluster.pass(40);
      archived.awaitPoint();
      archived.write("a");

      for (Machine each : cluster.site.serving()) {
        NodeProcess at = each.process();
        NodePurge purge = cluster.call(at, () -> at.node().purge(Duration.ZERO));
        cluster.until("the end of the purge", () -> purge.status().step().isEmpty());
        assertThat(purge.status().left()).isEmpty();
      }
      archived.awaitPoint();

      assertThat(archived.alarms()).isEmpty();
      archived.assertLatest("a ");
    }
  }

  @Test
  void heap_isNamed_whenItCannotHoldTheListing() {
    try (var archived = start(Map.of(SETTINGS + "keep", "400d"))) {
      assertThat(archived.cluster.world.trace().lines())
          .anyMatch(line -> line.contains("17280000 objects"));
    }
  }

  @Test
  void points_goOn_whenAnEntryTakesOverTwoSecondsToArrive() {
    try (var archived = start(Map.of("raft-actors.partition.max-entry-bytes", "8 MiB"))) {
      ApplicationCluster cluster = archived.cluster;
      cluster.ask(node -> node.cluster().replicate(1));
      cluster.pass(40);
      archived.awaitPoint();
      archived.store.isAway = true;
      cluster.pass(3);
      NodeProcess at = cluster.any();
      for (String key : KEYS) {
        String command = key + " " + "x".repeat(1 << 20);
        assertThat(
                cluster.answer(
                    ApplicationCluster.send(at, () -> at.client(key).propose(key, command))))
            .isInstanceOf(ProposalResult.Committed.class);
      }
      cluster.site.network().setBandwidth(450 << 10);
      archived.store.isAway = false;

      archived.awaitPoint();

      assertThat(archived.alarms()).noneMatch(text -> text.contains("gap"));
    }
  }
}

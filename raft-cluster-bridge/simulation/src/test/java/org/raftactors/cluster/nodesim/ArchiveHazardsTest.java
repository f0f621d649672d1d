package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.nodesim.ApplicationCluster.KEYS;
import static org.raftactors.cluster.nodesim.ArchivedCluster.SETTINGS;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.internal.operations.purge.NodePurge;
import org.raftactors.cluster.nodesim.machine.Application;
import org.raftactors.cluster.nodesim.machine.Application.Defect;
import org.raftactors.cluster.nodesim.machine.Application.Symptom;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.internal.support.monitoring.Monitor;

/** The log archive together with other features, and with a narrow link. */
@Tag("long")
class ArchiveHazardsTest {

  /** The result of a write is the whole value, so these keys get no large entries. */
  private static final List<String> SMALL_KEYS = List.of("k0", "k2", "m0", "m1");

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

  /** The first base may be a snapshot of the changed replica. */
  @Test
  void base_isRenewedOnce_whenAReplicaIsOutvoted() {
    try (var archived =
        start(
            Map.of(
                StateDisk.SETTING, true, Application.SETTING, true, SETTINGS + "directory", ""))) {
      ApplicationCluster cluster = archived.cluster;
      archived.write("a");
      snapshotEverywhere(cluster, 1);
      cluster.site.machines().forEach(each -> each.settings().put(SETTINGS + "directory", "m"));
      restartAll(cluster);
      archived.awaitPoint();
      assertThat(archived.store.named(".base.1.")).hasSize(1);

      Machine changed = cluster.node(3);
      changed.application().spoil(new Defect(Symptom.DIFFERS, any -> false, false));
      archived.write("b");
      cluster.until("a new base", () -> archived.store.named(".base.1.").size() > 1);
      changed.application().correct();
      cluster.pass(40);

      assertThat(archived.store.named(".base.1.")).hasSize(2);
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
  void backlogOfLargeEntries_stopsNoWriteAndChangesNoLeader_onANarrowLink() {
    try (var archived = withBacklog(1 << 20)) {
      ApplicationCluster cluster = archived.cluster;
      List<Long> terms = terms(cluster);
      long points = archived.storedPoints();
      cluster.site.network().setBandwidth(256 << 10);
      archived.store.isAway = false;

      NodeProcess at = archived.archiver().process();
      for (int i = 0; i < 60 && archived.storedPoints() < points + 2; i++) {
        for (String key : SMALL_KEYS) {
          assertThat(propose(cluster, at, key, "a", Duration.ofSeconds(1)))
              .as("the write of %s in second %d", key, i)
              .isInstanceOf(ProposalResult.Committed.class);
        }
        cluster.pass(1);
      }

      assertThat(terms(cluster)).isEqualTo(terms);
      assertThat(archived.storedPoints()).isGreaterThanOrEqualTo(points + 2);
      assertThat(archived.alarms()).isEmpty();
    }
  }

  @Test
  void entriesInParts_areRestoredWhole_whenEachTakesOverTwoSecondsToArrive() throws IOException {
    try (var archived = withBacklog(32 << 10)) {
      archived.cluster.site.network().setBandwidth(12 << 10);
      archived.store.isAway = false;

      archived.awaitPoint();

      assertThat(archived.alarms()).isEmpty();
      assertThat(archived.values(Optional.empty(), false).values())
          .hasSize(KEYS.size() - SMALL_KEYS.size())
          .containsOnly("x".repeat(32 << 10) + " ");
    }
  }

  /** Leaves one replica of each partition, and writes large entries while the store is away. */
  private ArchivedCluster withBacklog(int entryBytes) {
    var archived = start(Map.of("raft-actors.partition.max-entry-bytes", "8 MiB"));
    ApplicationCluster cluster = archived.cluster;
    cluster.ask(node -> node.cluster().replicate(1));
    cluster.pass(40);
    archived.awaitPoint();
    archived.store.isAway = true;
    cluster.pass(3);
    for (String key : KEYS.stream().filter(each -> !SMALL_KEYS.contains(each)).toList()) {
      assertThat(
              propose(cluster, cluster.any(), key, "x".repeat(entryBytes), ApplicationCluster.LONG))
          .isInstanceOf(ProposalResult.Committed.class);
    }
    return archived;
  }

  private static ProposalResult<String> propose(
      ApplicationCluster cluster, NodeProcess at, String key, String entry, Duration within) {
    return cluster.answer(
        ApplicationCluster.send(at, () -> at.client(key).propose(key, key + " " + entry, within)));
  }

  private static List<Long> terms(ApplicationCluster cluster) {
    return cluster.site.serving().stream()
        .flatMap(each -> Monitor.get(each.process().system()).replicas().stream())
        .map(sample -> sample.status().term())
        .toList();
  }
}

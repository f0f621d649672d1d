package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.operations.recovery.ClusterRecovery;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.machine.Room;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.machine.Tool;
import org.raftactors.cluster.nodesim.operator.Calls;
import org.raftactors.cluster.nodesim.operator.Recovering;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.fixtures.files.SimulatedDisk.Operation;
import org.raftactors.fixtures.files.Volume;
import org.raftactors.internal.support.util.PosixFiles;

/** A single node keeps its snapshots on a second disk. */
@Tag("long")
class SnapshotDirectoriesTest {

  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final String SNAPSHOTS = "/second/snapshots";

  private final Clusters clusters = new Clusters();
  private World world;
  private Site site;
  private Machine node;

  @BeforeEach
  void start() {
    world = new World(1);
    Map<String, Object> settings =
        Map.of("raft-actors.node.partitions", 1, Room.SNAPSHOT_SETTING, SNAPSHOTS);
    site = new Site(world, new Shape(1, 0, 1_000_000, settings), clusters::observer);
    clusters.begin(site);
    site.addFounders();
    node = site.machines().get(0);
    runAndKill();
  }

  @AfterEach
  void close() {
    world.close();
  }

  private void runAndKill() {
    node.start();
    assertThat(world.runUntil(() -> site.serving().contains(node), PATIENCE)).isTrue();
    world.runFor(Duration.ofSeconds(20)); // The node saves a map that has lasted.
    node.kill();
  }

  @Test
  void newReplica_serves_whileTheDiskHasNoRoomForItsDirectory() {
    node.room().ofTheSnapshots().setFreeSpace(0);
    node.settings().put(SecondLedger.SETTING, true);
    node.settings().put("raft-actors.partition.snapshot-after-entries", 1);
    node.start();
    world.runFor(Duration.ofSeconds(10));

    var served = clusters.clients().writeAndRead(node.process(), "m0");

    assertThat(world.runUntil(served::isDone, PATIENCE) && served.join()).isTrue();
    node.room().ofTheSnapshots().setFreeSpace(Volume.DEFAULT_CAPACITY);
    world.runFor(PATIENCE);
    assertThat(node.disk().files(SNAPSHOTS)).anyMatch(file -> file.matches(".*/[23]/1/.*snapshot"));
  }

  /** The child of a split has such a snapshot from its birth until its first write. */
  private Path addASnapshotWithoutAJournal(String partitionAndReplica) throws IOException {
    String saved =
        node.disk().files(SNAPSHOTS).stream()
            .filter(file -> file.endsWith(".snapshot"))
            .findFirst()
            .orElseThrow();
    Path seed = node.disk().path(saved.replaceFirst("/\\d+/1/", partitionAndReplica));
    Files.createDirectories(seed.getParent());
    Files.write(seed, node.disk().read(saved));
    return seed;
  }

  @Test
  void replicaWithoutAJournal_isDeleted_whenItHasLeftWhileItsNodeWasDown() throws IOException {
    node.start();
    world.runUntil(() -> site.serving().contains(node), PATIENCE);
    var unused = Calls.send(node, "create", cluster -> cluster.partitions().create("one"));
    world.runFor(Duration.ofSeconds(2));
    unused = Calls.send(node, "remove", cluster -> cluster.partitions().remove("one"));
    runAndKill();
    Path ofARemovedPartition = addASnapshotWithoutAJournal("/2/7/");
    Path ofAFuturePartition = addASnapshotWithoutAJournal("/3/1/");
    node.discarded().clear();

    runAndKill();

    assertThat(node.disk().files(SNAPSHOTS))
        .doesNotContain(ofARemovedPartition.toString())
        .contains(ofAFuturePartition.toString());
    assertThat(node.discarded()).containsExactly(new PartitionId(2));
  }

  @Test
  void cleaningAfterARecovery_deletesASnapshotThatHasNoJournal() throws IOException {
    Path seed = addASnapshotWithoutAJournal("/5/1/");
    new Recovering(site, List.of(node), world.random("recovery")).recover();
    runAndKill();
    assertThat(node.disk().files(SNAPSHOTS)).contains(seed.toString());

    assertThat(Recovering.clean(node, world.random("cleaning"))).isTrue();

    assertThat(node.disk().files(SNAPSHOTS)).doesNotContain(seed.toString());
  }

  @Test
  void reportForARecovery_describesFilesThatAPowerCutCannotChange() throws IOException {
    Path deleted = addASnapshotWithoutAJournal("/1/9/");
    NodeDirectory.create(deleted.getParent());
    PosixFiles.syncDirectory(deleted.getParent());
    Files.delete(deleted);

    collect();
    node.disk().powerCut(() -> 0); // This outcome undoes all that has not been synced.

    assertThat(node.disk().files(SNAPSHOTS)).isNotEmpty().doesNotContain(deleted.toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {NodeConfiguration.DIRECTORY, SNAPSHOTS, SNAPSHOTS + "/c-[^/]*/1"})
  void reportForARecovery_fails_ifASyncFails(String directory) {
    failSyncsOf(directory, new IOException("Input/output error"));

    assertThatThrownBy(this::collect)
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll("cannot be synced", "Input/output error");
  }

  @Test
  void reportForARecovery_skipsADirectoryOfAnotherUser() throws IOException {
    String closed = SNAPSHOTS + "/other";
    NodeDirectory.create(node.disk().path(closed));
    node.disk()
        .intercept(
            (operation, path) -> {
              if (operation == Operation.READ && path.equals(closed)) {
                throw new AccessDeniedException(path);
              }
            });

    assertThatCode(this::collect).doesNotThrowAnyException();
  }

  @Test
  void reportForARecovery_acceptsAReadOnlyFileSystem() {
    node.room().ofTheStore().setReadOnly(true);
    node.room().ofTheSnapshots().setReadOnly(true);
    failSyncsOf(".*", new IOException("Invalid argument"));

    assertThatCode(this::collect).doesNotThrowAnyException();
  }

  @Test
  void existingDirectory_isNotReliedOn_ifTheSyncOfItsNameFails() throws IOException {
    failSyncsOf("/second", new IOException("Input/output error"));
    Path directory = node.disk().path(SNAPSHOTS);

    assertThatThrownBy(() -> NodeDirectory.create(directory))
        .hasMessageContaining("Input/output error");

    node.room().ofTheSnapshots().setReadOnly(true);
    NodeDirectory.create(directory);
  }

  private void failSyncsOf(String pattern, IOException failure) {
    node.disk()
        .intercept(
            (operation, path) -> {
              if (operation == Operation.SYNC && path.matches(pattern)) {
                throw failure;
              }
            });
  }

  private void collect() throws IOException {
    Tool.run(
        node,
        "recover collect",
        files ->
            ClusterRecovery.of(
                    files.getPath(NodeConfiguration.DIRECTORY),
                    NodeConfiguration.with(node.settings()))
                .collect());
  }
}

package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.Room;
import org.raftactors.cluster.nodesim.operator.Restoring;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.fixtures.files.SimulatedDisk.Operation;
import org.raftactors.fixtures.files.Volume;

/** A disk fills up during the first start of a node, which serves when there is room again. */
@Tag("long")
class FullDiskAtTheStartTest {

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** Set this to 1 to fill the disk before every access of a start. */
  private static final int STRIDE = Integer.getInteger("nodes.stride", 13);

  private static Site siteOf(World world, boolean hasSnapshotDisk) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("raft-actors.node.founding-delay", "0s");
    if (hasSnapshotDisk) {
      settings.put(Room.SNAPSHOT_SETTING, "/second/snapshots");
    }
    return SampleBackups.siteOf(world, 1, settings);
  }

  @ParameterizedTest
  @CsvSource({"false, 0", "true, 0", "false, 1000000"})
  void restoredNode_waitsForRoom_whenItsDiskFillsUpAtAnyStep(boolean hasSnapshotDisk, long free)
      throws IOException {
    int access = 0;
    while (fillsBefore(access, hasSnapshotDisk, free)) {
      access += STRIDE;
    }
    assertThat(access).isGreaterThan(STRIDE);
  }

  /** Returns false if the node had started before this access to its disk. */
  private static boolean fillsBefore(int access, boolean hasSnapshotDisk, long free)
      throws IOException {
    byte[] backup = SampleBackups.AFTER_A_SPLIT;
    try (World world = new World(1)) {
      Site site = siteOf(world, hasSnapshotDisk);
      Machine machine = site.machines().get(0);
      Restoring.atOnce(machine, backup);
      Volume volume = machine.room().ofTheSnapshots();
      List<Machine.Exit> exits = new ArrayList<>();
      machine.onExit(exits::add);
      int[] left = {access};
      machine
          .disk()
          .intercept(
              (operation, path) -> {
                if (operation != Operation.READ && site.serving().isEmpty() && left[0]-- == 0) {
                  volume.setFreeSpace(free);
                }
              });
      machine.start();
      world.runFor(Duration.ofSeconds(5));
      boolean hasFilled = left[0] < 0;
      left[0] = -1;

      volume.setFreeSpace(Volume.DEFAULT_CAPACITY);

      assertThat(exits)
          .as("access " + access)
          .allMatch(each -> each.code() == Machine.RESTART_CODE);
      assertServes(site, "access " + access);
      return hasFilled;
    }
  }

  private static void assertServes(Site site, String when) {
    World world = site.world();
    assertThat(world.runUntil(() -> !site.serving().isEmpty(), PATIENCE)).as(when).isTrue();
    boolean served = false;
    for (int attempt = 0; attempt < 5 && !served; attempt++) {
      world.runFor(Duration.ofSeconds(1));
      var answer =
          site.part(Clusters.class).clients().writeAndRead(site.serving().get(0).process(), "k1");
      served = world.runUntil(answer::isDone, PATIENCE) && answer.join();
    }
    assertThat(served).as(when).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"CREATE, /second/snapshots", "CREATE, /second/snapshots/c-.*", "WRITE, /second/.*"})
  void restoredNode_waitsForRoom_ifTheSystemSpeaksAnotherLanguage(Operation failing, String paths)
      throws IOException {
    byte[] backup = SampleBackups.PLAIN;
    try (World world = new World(1)) {
      Site site = siteOf(world, true);
      Machine machine = site.machines().get(0);
      Restoring.atOnce(machine, backup);
      Volume volume = machine.room().ofTheSnapshots();
      List<Machine.Exit> exits = new ArrayList<>();
      machine.onExit(exits::add);
      machine
          .disk()
          .intercept(
              (operation, path) -> {
                if (operation == failing && path.matches(paths)) {
                  volume.setFreeSpace(0);
                  throw new IOException("Aucun espace disponible");
                } else if (operation == Operation.DELETE) {
                  volume.setFreeSpace(Volume.DEFAULT_CAPACITY); // A discarded draft frees space.
                }
              });
      machine.start();
      world.runFor(Duration.ofSeconds(5));

      assertThat(exits).isEmpty();
      assertThat(machine.process().state().waitsFor()).contains("waits for room", "Aucun espace");

      machine.disk().intercept((operation, path) -> {});
      volume.setFreeSpace(Volume.DEFAULT_CAPACITY);
      assertServes(site, "with room");
    }
  }

  @Test
  void waitingNode_namesTheReasonAndStopsOnRequest() throws IOException {
    byte[] backup = SampleBackups.PLAIN;
    try (World world = new World(1)) {
      Site site = siteOf(world, true);
      Machine machine = site.machines().get(0);
      Restoring.atOnce(machine, backup);
      Volume volume = machine.room().ofTheSnapshots();
      volume.setFreeSpace(0);
      machine.start();
      world.runFor(Duration.ofSeconds(5));
      assertThat(machine.process().state().waitsFor())
          .contains("waits for room to create the directory of its snapshots", "/second/snapshots");

      volume.setFreeSpace(Room.RESERVE / 4);
      world.runFor(Duration.ofSeconds(5));
      assertThat(machine.process().state().waitsFor())
          .contains("waits for room to take over the restored backup", "snapshot-min-free-disk");

      machine.stop();
      assertThat(world.runUntil(() -> machine.process() == null, Duration.ofSeconds(5))).isTrue();
      volume.setFreeSpace(Volume.DEFAULT_CAPACITY);
      machine.start();
      assertServes(site, "after the restart");
    }
  }
}

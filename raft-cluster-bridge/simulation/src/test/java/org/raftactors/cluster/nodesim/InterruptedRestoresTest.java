package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.Standby;
import org.raftactors.cluster.internal.operations.backup.StandbyDirectory;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.cluster.internal.support.storage.RestoreArea;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.fixtures.files.KillThenPowerCut;
import org.raftactors.fixtures.files.KillThenPowerCut.Step;
import org.raftactors.fixtures.files.SimulatedDisk;
import org.raftactors.fixtures.files.SimulatedDisk.Operation;
import org.raftactors.internal.commands.backup.BackupArchive;
import org.raftactors.internal.commands.backup.BackupFile;

/** A command that is retried after a kill leaves a result that a power cut cannot undo. */
@Tag("long")
class InterruptedRestoresTest {

  @TempDir static Path directory;
  private static Path backup;
  private static BackupStore archive;

  @BeforeAll
  static void backUp() throws IOException {
    backup = Files.write(directory.resolve("backup"), SampleBackups.PLAIN);
    archive = BackupStore.inDirectory(Files.createDirectory(directory.resolve("archive")));
    new BackupArchive(archive, 1, directory)
        .add(() -> new ByteArrayInputStream(SampleBackups.PLAIN));
  }

  private static void retry(Step command, Step check) throws IOException {
    KillThenPowerCut.atEverySync(
        command,
        root -> {
          command.run(root);
          return check;
        });
  }

  private static Standby standby(Path root) {
    return new Standby(root.resolve("standby"));
  }

  private static void assertRestored(Path root) throws IOException {
    assertThat(Files.readAllBytes(root.resolve("node/restored/backup")))
        .isEqualTo(SampleBackups.PLAIN);
  }

  @Test
  void restore_isDurable_whenRetried() throws IOException {
    retry(
        root -> Restore.restore(backup, root.resolve("node")),
        InterruptedRestoresTest::assertRestored);
  }

  @Test
  void bindingOfAStandby_isDurable_whenRetried() throws IOException {
    retry(
        root -> standby(root).bind("a"),
        root ->
            assertThat(new StandbyDirectory(root.resolve("standby")).note(StandbyDirectory.CLUSTER))
                .contains("a"));
  }

  @Test
  void followingOfAStandby_isDurable_whenRetried() throws IOException {
    retry(
        root -> standby(root).follow(archive),
        root -> assertThat(standby(root).status().newest()).isPresent());
  }

  @Test
  void promotionOfAStandby_isDurable_whenItsFollowingWasKilled() throws IOException {
    KillThenPowerCut.atEverySync(
        root -> standby(root).follow(archive),
        root -> {
          if (standby(root).status().newest().isEmpty()) {
            standby(root).follow(archive);
          }
          standby(root).promote(root.resolve("first"));
          return after -> {
            standby(after).promote(after.resolve("node"));
            assertRestored(after);
          };
        });
  }

  @Test
  void removalOfABackupWithBothNames_neverLeavesOnlyTheUnfinishedName() throws IOException {
    SimulatedDisk disk = new SimulatedDisk("n1", () -> 0);
    Restore.restore(backup, disk.path("/node"));
    RestoreArea area = new NodeDirectory(disk.path("/node")).restored();
    Files.createLink(area.unfinished(), area.file());
    BackupFile.syncDirectory(area.directory());
    int[] deletions = {0};
    disk.intercept(
        (operation, path) -> {
          if (operation == Operation.DELETE && ++deletions[0] == 2) {
            throw new IOException("killed");
          }
        });

    assertThatThrownBy(area::remove).hasMessage("killed");

    assertThat(area.isUnfinished()).isFalse();
  }

  @Test
  void node_makesABackupDurable_beforeItsRecordNamesTheBackup() throws IOException {
    try (World world = new World(1)) {
      Site site = SampleBackups.siteOf(world, 1, Map.of());
      Machine machine = site.machines().get(0);
      RestoreArea area =
          new NodeDirectory(machine.disk().path(NodeConfiguration.DIRECTORY)).restored();
      NodeDirectory.create(area.directory());
      BackupFile.write(new ByteArrayInputStream(SampleBackups.PLAIN), area.unfinished());
      Files.move(area.unfinished(), area.file());

      machine.start();
      world.runFor(Duration.ofSeconds(1));
      machine.kill();
      machine.disk().powerCut(() -> 0); // This outcome undoes all that has not been synced.

      assertThat(area.isFilled()).isTrue();
    }
  }
}

package org.raftactors.cluster.nodesim.operator;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.random.RandomGenerator;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.Standby;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.machine.Tool;
import org.raftactors.fixtures.files.SimulatedDisk;
import org.raftactors.internal.commands.backup.BackupArchive;

/** The operator's steps of restore.md, on new machines whose nodes have never been started. */
public final class Restoring {

  private static final int KEPT_BACKUPS = 4;

  private Restoring() {}

  /** Restores a backup at once and without a fault. A task of the simulation may call this. */
  public static void atOnce(Machine machine, byte[] backup) throws IOException {
    Restore.restore(fileOf(backup), machine.disk().path(NodeConfiguration.DIRECTORY));
  }

  /** Restores a backup on each machine. */
  public static void fromFile(List<Machine> machines, byte[] backup, RandomGenerator random)
      throws IOException {
    Path file = fileOf(backup);
    for (Machine machine : machines) {
      Tool.runAmidCrashes(machine, "restore", random, files -> Restore.restore(file, data(files)));
    }
  }

  /** Lets each machine follow an archive that gets the backups in turn, and promotes them all. */
  public static void throughStandby(
      List<Machine> machines, List<byte[]> backups, RandomGenerator random) throws IOException {
    SimulatedDisk share = new SimulatedDisk("archive", () -> 0);
    BackupStore store = BackupStore.inDirectory(Files.createDirectories(share.path("/archive")));
    Path work = Files.createDirectories(share.path("/work"));
    for (byte[] backup : backups) {
      Tool.run(
          machines.get(0),
          "archive",
          files ->
              new BackupArchive(store, KEPT_BACKUPS, work)
                  .add(() -> new ByteArrayInputStream(backup)));
      for (Machine machine : machines) {
        Tool.runAmidCrashes(machine, "standby follow", random, files -> of(files).follow(store));
      }
    }
    String id =
        Tool.runAmidCrashes(
                machines.get(0), "standby promote", random, files -> of(files).promote(data(files)))
            .label()
            .id();
    for (Machine machine : machines.subList(1, machines.size())) {
      Tool.runAmidCrashes(
          machine, "standby promote", random, files -> of(files).promote(data(files), id));
    }
  }

  private static Standby of(FileSystem files) {
    return new Standby(files.getPath("/standby"));
  }

  private static Path data(FileSystem files) {
    return files.getPath(NodeConfiguration.DIRECTORY);
  }

  private static Path fileOf(byte[] backup) throws IOException {
    return Files.write(new SimulatedDisk("archive", () -> 0).path("/backup"), backup);
  }
}

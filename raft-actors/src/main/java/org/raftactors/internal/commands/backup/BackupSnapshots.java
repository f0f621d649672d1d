package org.raftactors.internal.commands.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.backup.BackupContents;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;

/** Reads the whole snapshots of a backup, with their exactly-once state. Internal. */
public final class BackupSnapshots {

  /** Takes the snapshots of a backup, one after the other. */
  @FunctionalInterface
  public interface Visitor {
    /**
     * Takes one. What it leaves unread is checked afterwards.
     *
     * @param snapshot of which only the header was read
     * @throws IOException if it cannot be taken
     */
    void visit(ForeignSnapshot snapshot) throws IOException;
  }

  private BackupSnapshots() {}

  /**
   * Looks at the end of a backup that was verified before.
   *
   * @param file the backup
   * @return its partitions; empty if they are those that its cluster was created with
   * @throws IOException if it is damaged or cannot be read
   */
  public static Optional<BackupLayout> layout(Path file) throws IOException {
    try (BackupWalk walk = BackupWalk.open(file)) {
      walk.skipToTrailer();
      return walk.layout();
    }
  }

  /**
   * Looks at the end of a backup that was verified before.
   *
   * @param file the backup
   * @return the partitions of its named applications
   * @throws IOException if it is damaged or cannot be read
   */
  public static List<PartitionId> ofApplications(Path file) throws IOException {
    try (BackupWalk walk = BackupWalk.open(file)) {
      walk.skipToTrailer();
      return walk.ofApplications();
    }
  }

  /**
   * Reads a backup by the rules of {@link BackupFile#read(Path, BackupFile.Visitor)}.
   *
   * @param file the backup
   * @param visitor takes one snapshot of each partition
   * @return contents of the backup
   * @throws IOException if it is damaged or cannot be read, or from the visitor
   */
  public static BackupContents read(Path file, Visitor visitor) throws IOException {
    try (BackupWalk walk = BackupWalk.open(file)) {
      return BackupFile.readSnapshots(walk, visitor);
    }
  }
}

package org.raftactors.internal.commands.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.backup.BackupContents;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.commands.snapshot.UnusableSnapshotException;
import org.raftactors.internal.support.util.PosixFiles;
import org.raftactors.snapshot.SnapshotStore;

/**
 * Backups as files. Everything here blocks, and reads or writes a backup of any size through one
 * buffer.
 *
 * <p>A backup comes into being under the name with {@link #UNFINISHED} behind it, is read again and
 * checked, synced, and gets its name: under that name there is a whole one or none, whatever
 * crashes when. What a crash leaves under the other name is written over by the next attempt.
 */
public final class BackupFile {

  /** Suffix of the name of a file that is not a backup yet. */
  public static final String UNFINISHED = ".part";

  /** Takes the snapshots of a backup, one after the other. */
  @FunctionalInterface
  public interface Visitor {

    /**
     * One of them. Reading its state to the end checks it; what is left is read, too.
     *
     * @param header header of the snapshot
     * @param state its state
     * @throws IOException if it cannot be taken
     */
    void visit(SnapshotHeader header, InputStream state) throws IOException;
  }

  static final String NEVER_OVER_ANOTHER =
      "it exists, and a backup is never written over another file";

  private BackupFile() {}

  /**
   * Reads all of a backup and checks it.
   *
   * @param file the backup
   * @return contents of the backup
   * @throws UnusableBackupException naming the part, the byte and the rule, if it is damaged, not
   *     whole, or no backup
   * @throws IOException if it cannot be read
   */
  public static BackupContents verify(Path file) throws IOException {
    return read(file, (header, state) -> {});
  }

  /**
   * Looks at the beginning and the end of a backup that was verified before.
   *
   * @param file the backup
   * @return label of the backup
   * @throws UnusableBackupException if they are not as they should be
   * @throws IOException if it cannot be read
   */
  public static BackupLabel look(Path file) throws IOException {
    try (BackupWalk walk = BackupWalk.open(file)) {
      walk.skipToTrailer();
      return walk.label();
    }
  }

  /**
   * Reads a backup and hands out what is in it. What was handed out counts for nothing if this
   * throws: the hash of everything is known at the end.
   *
   * @param file the backup
   * @param visitor takes one snapshot of each partition, in the order of their ranges; what it
   *     throws ends the reading
   * @return contents of the backup
   * @throws UnusableBackupException as {@link #verify}
   * @throws IOException if it cannot be read, or from the visitor
   */
  public static BackupContents read(Path file, Visitor visitor) throws IOException {
    try (BackupWalk walk = BackupWalk.open(file)) {
      return read(walk, visitor);
    }
  }

  static BackupContents read(BackupWalk walk, Visitor visitor) throws IOException {
    return readSnapshots(walk, snapshot -> visitor.visit(snapshot.header(), snapshot.state()));
  }

  static BackupContents readSnapshots(BackupWalk walk, BackupSnapshots.Visitor visitor)
      throws IOException {
    List<BackupContents.Part> parts = new ArrayList<>();
    while (walk.next()) {
      if (walk.counts()) {
        parts.add(readPart(walk, visitor));
      } else {
        readPart(walk, superseded -> {});
      }
    }
    parts.sort(Comparator.comparing(BackupContents.Part::partition));
    return new BackupContents(walk.label(), parts, walk.layout());
  }

  private static BackupContents.Part readPart(BackupWalk walk, BackupSnapshots.Visitor visitor)
      throws IOException {
    SnapshotStore.Content section = walk.section();
    long start = walk.position();
    ForeignSnapshot snapshot = null;
    try {
      snapshot = ForeignSnapshot.open("in the backup", section);
      SnapshotHeader header = snapshot.header();
      if (!header.clusterId().equals(walk.clusterId())
          || !header.partition().equals(walk.partition())) {
        throw new UnusableSnapshotException(
            "in the backup",
            "it is of cluster '"
                + header.clusterId()
                + "' and partition "
                + header.partition()
                + ", but stands where that of cluster '"
                + walk.clusterId()
                + "' and partition "
                + walk.partition()
                + " should be");
      }
      visitor.visit(snapshot);
      snapshot.verify();
      walk.endSection();
      return new BackupContents.Part(header.partition(), header.base().position(), section.size());
    } catch (UnusableSnapshotException e) {
      long good = snapshot == null ? 0 : snapshot.checkedBytes();
      throw walk.unusable(start + good, String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Writes a backup to a file, durably, and checks it.
   *
   * @param stream as of {@link BackupStream}, perhaps from another node; the caller's to close
   * @param file which must not exist
   * @return contents of the backup
   * @throws FileAlreadyExistsException if there is such a file: nothing is ever written over; also
   *     if it came into being meanwhile
   * @throws UnusableBackupException if what came is not a whole backup; its message says why it was
   *     given up, if it was
   * @throws IOException if the stream or the file fails; in all cases there is no such file then
   */
  public static BackupContents write(InputStream stream, Path file) throws IOException {
    refuseExisting(file);
    try (UnfinishedBackup unfinished =
        UnfinishedBackup.create(file.resolveSibling(file.getFileName() + UNFINISHED))) {
      try {
        unfinished.fill(stream);
        BackupContents contents = unfinished.verify();
        unfinished.publish(file);
        return contents;
      } catch (IOException | RuntimeException e) {
        unfinished.discard(e);
        throw e;
      }
    }
  }

  private static void refuseExisting(Path file) throws FileAlreadyExistsException {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new FileAlreadyExistsException(file.toString(), null, NEVER_OVER_ANOTHER);
    }
  }

  /**
   * Makes the names in a directory durable, where that needs anything.
   *
   * @param directory none means none
   * @throws IOException if that fails
   */
  public static void syncDirectory(@Nullable Path directory) throws IOException {
    PosixFiles.syncDirectory(directory);
  }
}

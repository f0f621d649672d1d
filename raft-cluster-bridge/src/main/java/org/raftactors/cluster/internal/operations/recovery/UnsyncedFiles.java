package org.raftactors.cluster.internal.operations.recovery;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.raftactors.cluster.internal.operations.inspect.NodeFiles;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.internal.support.util.PosixFiles;
import org.raftactors.persistence.rocksdb.internal.files.OwnFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a stopped node has written or deleted without a sync. A recovery can see these changes, but
 * a power cut would undo them. For example, the deleted copy of a merge's source would be back, and
 * the node would no longer match its report.
 */
final class UnsyncedFiles {

  private static final Logger LOG = LoggerFactory.getLogger(UnsyncedFiles.class);

  /** The directories of a cluster, of its partitions, and of their replicas. */
  private static final int SNAPSHOT_LEVELS = 3;

  private UnsyncedFiles() {}

  @FunctionalInterface
  private interface Access {
    void run() throws IOException;
  }

  /**
   * Makes the files durable as they are now.
   *
   * @throws IOException if a sync fails, unless the file system is read-only, or the file is closed
   *     to this user
   */
  static void sync(NodeFiles files) throws IOException {
    syncStore(files.directory());
    syncDirectories(files.snapshotDirectory(), SNAPSHOT_LEVELS);
    syncDirectories(new NodeDirectory(files.directory()).earlierSnapshots(), SNAPSHOT_LEVELS);
  }

  /** A node may have been killed between a write to a log or segment and its sync. */
  private static void syncStore(Path store) throws IOException {
    for (String name : NodeDirectory.entries(store)) {
      if (OwnFiles.LOGS.includes(name) || OwnFiles.SEGMENTS.includes(name)) {
        Path log = store.resolve(name);
        attempt(log, () -> syncContent(log));
      }
    }
    attempt(store, () -> PosixFiles.syncDirectory(store));
  }

  private static void syncContent(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** The content of a snapshot is durable before it gets its name, so only names need a sync. */
  private static void syncDirectories(Path directory, int levelsBelow) throws IOException {
    if (!Files.isDirectory(directory)) {
      return;
    }
    attempt(directory, () -> PosixFiles.syncDirectory(directory));
    if (levelsBelow > 0) {
      List<String> names = new ArrayList<>();
      attempt(directory, () -> names.addAll(NodeDirectory.entries(directory)));
      for (String name : names) {
        if (!Files.isSymbolicLink(directory.resolve(name))) {
          syncDirectories(directory.resolve(name), levelsBelow - 1);
        }
      }
    }
  }

  private static void attempt(Path file, Access access) throws IOException {
    try {
      access.run();
    } catch (AccessDeniedException | NoSuchFileException e) {
      // Other nodes and users may share the directory of the snapshots, and may be changing it.
      LOG.debug("{} is not synced, because it belongs to somebody else.", file, e);
    } catch (IOException e) {
      if (!PosixFiles.isOnReadOnlyFileSystem(file)) {
        throw new IOException(
            ("%s cannot be synced, so a power cut could undo what the recovery relies on: %s."
                    + " Repair the disk, or copy the node's files to another disk")
                .formatted(file, NodeDirectory.describe(e)),
            e);
      }
      LOG.debug("{} is not synced, because its file system is read-only.", file, e);
    }
  }
}

package org.raftactors.cluster.recovery;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.raftactors.cluster.inspect.NodeFiles;
import org.raftactors.cluster.storage.NodeDirectory;
import org.raftactors.util.PosixFiles;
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

  /** Makes the files durable as they are now, as far as this process may sync them. */
  static void sync(NodeFiles files) {
    syncStore(files.directory());
    syncDirectories(files.snapshotDirectory(), SNAPSHOT_LEVELS);
    syncDirectories(new NodeDirectory(files.directory()).earlierSnapshots(), SNAPSHOT_LEVELS);
  }

  /** A node may have been killed between a write to a write-ahead log and the sync of it. */
  private static void syncStore(Path store) {
    try {
      for (String name : NodeDirectory.entries(store)) {
        if (name.endsWith(".log")) {
          try (FileChannel log = FileChannel.open(store.resolve(name), StandardOpenOption.READ)) {
            log.force(true);
          }
        }
      }
      PosixFiles.syncDirectory(store);
    } catch (IOException e) {
      LOG.debug("{} cannot be synced. It may be a read-only copy.", store, e);
    }
  }

  /** The content of a snapshot is durable before it gets its name, so only names need a sync. */
  private static void syncDirectories(Path directory, int levelsBelow) {
    try {
      if (Files.isDirectory(directory)) {
        PosixFiles.syncDirectory(directory);
      }
      for (String name : NodeDirectory.entries(directory)) {
        Path child = directory.resolve(name);
        if (levelsBelow > 0 && Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)) {
          syncDirectories(child, levelsBelow - 1);
        }
      }
    } catch (IOException e) {
      LOG.debug("{} cannot be synced. It may be read-only, or another user's.", directory, e);
    }
  }
}

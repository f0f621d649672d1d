package org.raftactors.cluster;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.raftactors.backup.BackupContents;
import org.raftactors.cluster.internal.operations.backup.RestoreRefusedException;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.cluster.internal.support.storage.RestoreArea;
import org.raftactors.cluster.internal.support.storage.RestoreMark;
import org.raftactors.internal.commands.backup.BackupFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a new cluster begin with a backup. To be done for every initial node of it, on its machine,
 * before its first start: the backup is checked and put into the directory where the node's store
 * will be. That is all; the cluster then comes into being as any other, under a new id, from nodes
 * that were never started.
 *
 * <p>What makes it safe is at the nodes. A cluster is only created if each of its initial nodes has
 * the same backup, and each node gives its replicas the snapshots out of it before they first vote;
 * so there is never a majority that knows less than the backup. Each replica then begins in a term
 * after that of its snapshot, with a log that stands on it. The new cluster may have other nodes
 * and another number of them; partitions keep their ids, ranges and names.
 *
 * <p>States of a node's directory: empty; a mark or a file that is not whole yet, with which a node
 * refuses to start, and over which the next attempt writes; the whole backup, durable under its
 * name; a node that has taken it over, which removes it. A crash leaves one of these.
 *
 * <p>The new cluster has the partitions of the backup, whatever {@code raft-actors.node.partitions}
 * says. The backup must be a regular file and not a pipe, because it is read more than once. A node
 * waits at its start until it has room for the backup's snapshots and for {@code
 * snapshot-min-free-disk}. If it finds its copy damaged, copy the file to {@code restored/backup}
 * in its directory again, and leave the other files as they are.
 *
 * <p>The cluster id changes because a backup lacks the latest writes and the votes of the old
 * nodes. With the old id, an old node could come back with different entries at the same index and
 * term, and Raft would take those entries to be equal. Log indexes that clients received from the
 * old cluster after the backup have no meaning in the new cluster.
 */
public final class Restore {

  private static final Logger LOG = LoggerFactory.getLogger(Restore.class);

  private Restore() {}

  /**
   * Restores a backup for one node. Blocks. May be called again if it was interrupted. If root
   * calls this, the backup is given to the owner of the directory.
   *
   * <p>If this call fails or is interrupted, it leaves a mark in an empty directory, so that the
   * node does not begin an empty cluster there. A restore that succeeds removes the mark. To begin
   * without a backup instead, delete the folder {@code restored} in the directory.
   *
   * @param backup the file
   * @param storeDirectory value of {@code raft-actors.persistence.rocksdb.store.directory} for the
   *     node; must hold no data of a node, and need not exist
   * @return the contents of the backup
   * @throws org.raftactors.internal.commands.backup.UnusableBackupException naming the part, the
   *     byte and the rule, if the backup is damaged: only the mark was written then
   * @throws RestoreRefusedException naming the directory and the rule, if there is data already:
   *     that data is unchanged then
   * @throws IOException if something cannot be read or written
   */
  public static BackupContents restore(Path backup, Path storeDirectory) throws IOException {
    return RestoreMark.around(storeDirectory, () -> copy(backup, storeDirectory));
  }

  private static BackupContents copy(Path backup, Path storeDirectory) throws IOException {
    NodeDirectory node = new NodeDirectory(storeDirectory);
    BackupContents contents = BackupFile.verify(backup);
    refuseData(node.store(), node.data());
    refuseData(node.earlierSnapshots(), NodeDirectory.clusters(node.earlierSnapshots()));
    for (RestoreArea area : List.of(node.restored(), node.earlierRestored())) {
      if (area.isFilled()) {
        if (BackupFile.look(area.file()).id().equals(contents.label().id())) {
          BackupFile.syncDirectory(area.directory()); // The earlier call may have been killed.
          handOver(area, node);
          return contents; // that was all, and it was done before
        }
        throw new RestoreRefusedException(
            area.directory(),
            "another backup was restored there, which no node has taken over yet");
      }
    }
    RestoreArea area = node.restored();
    NodeDirectory.create(area.directory());
    BackupContents written;
    try (InputStream in = new BufferedInputStream(Files.newInputStream(backup))) {
      written = BackupFile.write(in, area.file());
    }
    if (!written.label().id().equals(contents.label().id())) {
      Files.delete(area.file());
      throw new IOException("backup " + backup + " was changed while it was being restored");
    }
    handOver(area, node);
    return written;
  }

  private static void handOver(RestoreArea area, NodeDirectory node) {
    try {
      area.giveToOwnerOf(node.store());
    } catch (IOException e) {
      LOG.warn(
          "{} cannot be given to the owner of {} ({}). The node starts only if its user owns the"
              + " backup",
          area.directory(),
          node.store(),
          NodeDirectory.describe(e));
    }
  }

  private static void refuseData(Path directory, List<String> found) throws IOException {
    if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS) && !Files.isDirectory(directory)) {
      throw new RestoreRefusedException(directory, "it is not a directory");
    }
    if (!found.isEmpty()) {
      throw new RestoreRefusedException(
          directory, "it holds data (" + found.stream().limit(3).toList() + ", ...)");
    }
  }
}

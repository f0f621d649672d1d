package org.raftactors.examples.embedding;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.raftactors.backup.BackupArchive;
import org.raftactors.backup.BackupStore;
import org.raftactors.backup.PeriodicBackups;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.Standby;
import org.raftactors.cluster.StandbyStatus;

/** Both sides of a cold standby for the desks. */
public final class TicketStandby {

  private TicketStandby() {}

  /**
   * Starts periodic backups, on each node of the cluster.
   *
   * @param node which has started
   * @param store of the backups
   * @param workDirectory with room for one backup
   * @return the schedule, to be closed
   */
  public static PeriodicBackups archive(RaftNode node, BackupStore store, Path workDirectory) {
    // #archive
    BackupArchive archive = new BackupArchive(store, 96, workDirectory);
    return PeriodicBackups.start(
        archive, () -> node.backup(Duration.ofMinutes(10)), Duration.ofMinutes(15));
    // #archive
  }

  /**
   * Follows once, on each machine of the standby.
   *
   * @param standby of this machine
   * @param store of the backups
   * @return false if somebody should be alerted
   * @throws IOException if the store cannot be listed, or is that of another cluster
   */
  public static boolean follow(Standby standby, BackupStore store) throws IOException {
    // #follow
    StandbyStatus status = standby.follow(store);
    return status.isFresh(Duration.ofHours(1), Instant.now());
    // #follow
  }
}

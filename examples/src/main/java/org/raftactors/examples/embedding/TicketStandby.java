package org.raftactors.examples.embedding;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.Standby;
import org.raftactors.cluster.StandbyStatus;

/** A cold standby for the desks. */
public final class TicketStandby {

  private TicketStandby() {}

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

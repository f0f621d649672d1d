package org.raftactors.cluster.nodesim.clients;

import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;

/** The backups that a schedule takes amid its faults and the clients' requests. */
public enum BackupAction implements Action {
  BACKUP;

  /** Decides whether backups amid payments are uneven, which is otherwise drawn for each. */
  public static final String OLDER = "simulation.older-backups";

  /** Counts the even backups that have a message on its way. */
  public static final String AMID_TRANSFERS = "backup shows one instant amid transfers";

  @Override
  public boolean perform(Occasion on) {
    if (on.site().serving().isEmpty()) {
      return false;
    }
    var through =
        on.site().serving().contains(on.target()) ? on.target() : on.oneOf(on.site().serving());
    on.say("a backup through " + through);
    on.site().part(Clients.class).takeBackup(through.process());
    return true;
  }
}

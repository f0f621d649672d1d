package org.raftactors.internal.commands.backup;

import java.io.IOException;

/**
 * An archive or a standby does not take or give a backup. The message names the reason and its
 * remedy.
 */
public final class BackupRefusedException extends IOException {

  private static final long serialVersionUID = 1L;

  /**
   * A refusal.
   *
   * @param message the reason and its remedy
   */
  public BackupRefusedException(String message) {
    super(message);
  }
}

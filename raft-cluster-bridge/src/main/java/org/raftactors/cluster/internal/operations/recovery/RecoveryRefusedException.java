package org.raftactors.cluster.internal.operations.recovery;

import java.io.IOException;

/**
 * A step of a recovery is not allowed, and has changed nothing. The message says why, and what to
 * do.
 */
public final class RecoveryRefusedException extends IOException {

  private static final long serialVersionUID = 1;

  RecoveryRefusedException(String message) {
    super(message);
  }
}

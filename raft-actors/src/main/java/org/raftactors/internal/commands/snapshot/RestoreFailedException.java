package org.raftactors.internal.commands.snapshot;

/**
 * A state machine could not take over a state that is what it wrote once: its fault, on every
 * replica, and so a reason to stop.
 */
public final class RestoreFailedException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /**
   * The failure to restore a snapshot that is good.
   *
   * @param name of the snapshot
   * @param cause exception of the state machine
   */
  public RestoreFailedException(String name, Throwable cause) {
    super("the state machine cannot restore snapshot " + name + ": " + cause, cause);
  }
}

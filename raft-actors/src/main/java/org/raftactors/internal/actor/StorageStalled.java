package org.raftactors.internal.actor;

/** The journal does not answer: the replica stops, and its successor waits for the journal. */
public final class StorageStalled extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /**
   * Made by a replica, and by tests.
   *
   * @param message the operation that stalled, with its duration
   */
  public StorageStalled(String message) {
    super(message);
  }
}

package org.raftactors.internal.commands.snapshot;

/**
 * A snapshot has to wait for a split, a merge or another state. It is tried again without alarm.
 */
public final class SnapshotPostponed extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /**
   * Makes one.
   *
   * @param reason in words
   */
  public SnapshotPostponed(String reason) {
    super(reason, null, false, false);
  }
}

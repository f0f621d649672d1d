package org.raftactors.snapshot;

import org.apache.pekko.annotation.InternalApi;

/**
 * A snapshot has to wait for a split, a merge or another state. It is tried again without alarm.
 */
@InternalApi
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

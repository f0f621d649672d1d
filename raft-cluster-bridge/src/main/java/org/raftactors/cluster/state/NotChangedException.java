package org.raftactors.cluster.state;

import java.util.concurrent.TimeoutException;

/** The time for a change of the map is over, and no attempt can have taken effect. */
public final class NotChangedException extends TimeoutException {

  private static final long serialVersionUID = 1L;

  private final boolean lacksRoom;

  NotChangedException(boolean lacksRoom) {
    super(
        lacksRoom
            ? "the disk of the system partition's leader is too full for changes of the cluster, so"
                + " nothing was changed: make room on the disk that 'explain' names, until"
                + " min-free-disk is free"
            : "the system partition has no leader that this node can reach, so nothing was changed:"
                + " most of the nodes must be up, and run a release that has one");
    this.lacksRoom = lacksRoom;
  }

  /** Tells whether a full disk is the cause, rather than the lack of a leader. */
  public boolean lacksRoom() {
    return lacksRoom;
  }
}

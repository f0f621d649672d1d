package org.raftactors.cluster.internal.runtime.state;

import java.util.concurrent.TimeoutException;

/** The time for a change of the map is over, and no attempt can have taken effect. */
public final class NotChangedException extends TimeoutException {

  private static final long serialVersionUID = 1L;

  /** What kept the last attempt from taking effect. */
  enum Obstacle {
    NO_LEADER(
        "the system partition has no leader that this node can reach, so nothing was changed:"
            + " most of the nodes must be up, and run a release that has one"),
    NO_ROOM(
        "the disk of the system partition's leader is too full for changes of the cluster, so"
            + " nothing was changed: make room on the disk that 'explain' names, until"
            + " min-free-disk is free"),
    OLD_MAP(
        "this node's cluster map lags and has not caught up in time, so nothing was changed: ask"
            + " another node, and check that this node has room for snapshots");

    private final String text;

    Obstacle(String text) {
      this.text = text;
    }
  }

  private final Obstacle obstacle;

  NotChangedException(Obstacle obstacle) {
    super(obstacle.text);
    this.obstacle = obstacle;
  }

  /** Tells whether the cause is that no leader has answered. */
  public boolean lacksLeader() {
    return obstacle == Obstacle.NO_LEADER;
  }

  /** Tells whether a full disk is the cause. */
  public boolean lacksRoom() {
    return obstacle == Obstacle.NO_ROOM;
  }
}

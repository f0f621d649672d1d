package org.raftactors.state.store;

import java.util.List;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.PartitionStatus;

/**
 * Tells how far the replicas of a node have rebuilt their rows after damage. The damaged database
 * may be unable to name its replicas, so this is decided from the status of all replicas.
 */
@InternalApi
public enum Rebuilding {
  /** Some replica has not yet caught up. */
  UNDER_WAY,
  /** All replicas have caught up, except those that start only when they are needed. */
  DEFERRED,
  /** No replica can need the damaged database any more. */
  DONE;

  /** Judges the replicas of a node. A node without replicas has not yet started them. */
  public static Rebuilding of(List<PartitionStatus> replicas) {
    boolean deferred = false;
    for (PartitionStatus replica : replicas) {
      if (replica.deferred()) {
        deferred = true;
      } else if (!replica.removed() && !hasState(replica)) {
        return UNDER_WAY;
      }
    }
    return replicas.isEmpty() || deferred ? DEFERRED : DONE;
  }

  private static boolean hasState(PartitionStatus replica) {
    return replica.state() == PartitionStatus.State.RUNNING
        && replica.caughtUp()
        && !replica.snapshots().installing();
  }
}

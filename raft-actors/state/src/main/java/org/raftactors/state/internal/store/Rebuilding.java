package org.raftactors.state.internal.store;

import java.util.List;
import java.util.function.Predicate;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.internal.support.monitoring.ReplicaSample;
import org.raftactors.internal.support.monitoring.StuckReplicas;

/**
 * Tells how far the replicas of a node have rebuilt their rows after damage. The damaged database
 * may be unable to name its replicas, so this is decided from the status of all replicas.
 */
public enum Rebuilding {
  /** Some replica has not yet caught up. */
  UNDER_WAY,
  /** All replicas have caught up, except those that are stuck or start only when needed. */
  DEFERRED,
  /** No replica can need the damaged database any more. */
  DONE;

  /**
   * Judges the replicas of a node. A node without replicas has not yet started them.
   *
   * @param usesStore tells whether the state machine of a partition has asked for the database
   */
  static Rebuilding of(List<ReplicaSample> replicas, Predicate<PartitionId> usesStore) {
    boolean deferred = false;
    for (ReplicaSample sample : replicas) {
      PartitionStatus replica = sample.status();
      boolean hasNoRows = replica.appliedIndex() > 0 && !usesStore.test(replica.partition());
      if (replica.deferred()) {
        deferred = true;
      } else if (!replica.removed() && !hasState(replica)) {
        // A node starts some replicas only when its replica of the map has caught up.
        if (!StuckReplicas.isStuck(sample)) {
          return UNDER_WAY;
        }
        deferred |= !hasNoRows;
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

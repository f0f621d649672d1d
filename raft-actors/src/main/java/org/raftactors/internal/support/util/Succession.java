package org.raftactors.internal.support.util;

import java.util.Comparator;
import org.raftactors.core.membership.ReplicaId;

/**
 * The order in which voters campaign for a lost leader. All nodes find the same order, and each
 * voter is the first for its share of the partitions.
 */
public final class Succession {

  private Succession() {}

  /** Returns the order for the partition with this id. */
  public static Comparator<ReplicaId> of(long partition) {
    long seed = Hashes.splitMix(partition);
    return Comparator.<ReplicaId>comparingLong(voter -> Hashes.splitMix(seed + voter.value()))
        .reversed();
  }
}

package org.raftactors.cluster.internal.map.placement;

import java.util.Set;
import java.util.stream.Collectors;
import org.raftactors.PartitionStatus;
import org.raftactors.core.membership.ReplicaId;

/**
 * How an open move has been getting on.
 *
 * @param lagging the followers that do not keep up with the leader, by their logs or by their state
 *     machines
 * @param stalled true if the move has made no progress for some seconds
 * @param overdue true if it has made no progress for so long that it should wait no further
 */
public record MoveProgress(Set<ReplicaId> lagging, boolean stalled, boolean overdue) {

  /** Judges by a single status of the leader. */
  static MoveProgress atFirstSight(PartitionStatus leader) {
    return new MoveProgress(lacking(leader, leader.commitIndex()), false, false);
  }

  /** Returns the followers that are not known to have stored an index. */
  static Set<ReplicaId> lacking(PartitionStatus leader, long index) {
    return leader.peers().stream()
        .filter(peer -> peer.matchIndex() < index)
        .map(PartitionStatus.Peer::replica)
        .collect(Collectors.toUnmodifiableSet());
  }
}

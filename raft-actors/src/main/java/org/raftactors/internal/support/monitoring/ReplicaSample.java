package org.raftactors.internal.support.monitoring;

import org.raftactors.PartitionStatus;
import org.raftactors.internal.core.Vitals;

/**
 * The state that a replica has published last. It publishes about once a second, at each change of
 * role, and before it answers a {@link org.raftactors.Describe}. Later releases tell more: read it
 * by its accessors.
 *
 * @param status role, indexes and members
 * @param vitals queues and waiting times
 * @param ageNanos time since then: several seconds mean that the replica's actor hangs or gets no
 *     thread. 0 unless {@link #hasLog}
 * @param leaderlessNanos time for which it has known no leader, 0 if it knows one
 * @param idleNanos time since the end of its log last moved
 * @param elections number of terms in which it was a candidate
 * @param leaderChanges number of terms whose leader it has come to know
 */
public record ReplicaSample(
    PartitionStatus status,
    Vitals vitals,
    long ageNanos,
    long leaderlessNanos,
    long idleNanos,
    long elections,
    long leaderChanges) {

  /** {@return true if it has read its log and takes part; else term and indexes are unknown} */
  public boolean hasLog() {
    return !vitals.equals(Vitals.NONE);
  }
}

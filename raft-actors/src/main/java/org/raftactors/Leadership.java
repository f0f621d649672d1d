package org.raftactors;

import org.raftactors.core.membership.ReplicaId;

/**
 * One replica's time as the leader of a partition.
 *
 * @param partition the partition
 * @param replica the leader
 * @param term the term that it leads
 */
public record Leadership(PartitionId partition, ReplicaId replica, long term) {

  /**
   * A number that is higher for each later leadership of the partition. A resource that refuses
   * numbers below the highest it has seen is safe from a leader that was deposed unawares.
   *
   * @return the term
   */
  public long fencingToken() {
    return term;
  }
}

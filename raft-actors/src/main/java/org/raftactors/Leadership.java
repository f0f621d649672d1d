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
   * <p>After a split or merge, the actors of a key's old and new partition can overlap, and the
   * terms of two partitions cannot be compared. To fence the work for a key, call {@code
   * node.cluster().partitions().ownerOf(key)} when the actor starts, and continue only if the
   * result is the actor's own partition. Use that result's {@code generation()} together with the
   * term as the fencing token, and compare the generation first.
   *
   * @return the term
   */
  public long fencingToken() {
    return term;
  }
}

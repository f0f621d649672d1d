package org.raftactors.cluster.internal.map.system;

/**
 * Part that a replica is to play in its partition. The partition's own log decides when it does.
 */
public enum ReplicaRole {
  /** Counts in every quorum. */
  VOTER,
  /** Receives the log only. */
  LEARNER,
  /** To be taken out of the partition. Its data stays until the partition's log has let it go. */
  LEAVING
}

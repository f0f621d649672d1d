package org.raftactors.internal.core;

/**
 * The timeouts and size limits of the Raft protocol. Durations are in nanoseconds of the monotonic
 * clock that also gives the core its time. {@link org.raftactors.PartitionSettings#of} reads them
 * from the configuration.
 *
 * @param electionTimeoutMin a follower that hears no leader for this long may ask for an election;
 *     also the window of leader stickiness, check-quorum and leadership transfer
 * @param electionTimeoutMax the end (exclusive) of the range that each time-out is drawn from
 * @param heartbeatInterval between two heartbeats of a leader, well below electionTimeoutMin
 * @param writeStallTimeout a write that takes longer stops the replica, at least electionTimeoutMin
 * @param maxAppendBytes the most that one append carries, unless a single entry is larger
 * @param maxInflightBytes unacknowledged bytes on their way to one follower
 * @param maxInflightAppends unacknowledged appends on their way to one follower
 * @param maxWriteBytes the most that one journal event holds, unless a single entry is larger
 * @param maxEntryBytes the largest payload that is accepted
 * @param maxUncommittedBytes bytes that a leader accepts before a quorum has them
 * @param maxApplyBatchBytes the most that the state machine is given at once
 * @param maxApplyBacklogBytes committed but not applied bytes at which a leader accepts no more
 * @param tailBytes entries kept in memory for followers that lack them, once they are applied; of
 *     what all have, maxAppendBytes
 * @param maxPendingReads reads that wait for confirmation
 * @param maxUncommittedBatches batches of a leader that may be uncommitted at once, unless they are
 *     large
 * @param applyStallTimeout a state machine that has been in one call for so long does not serve: a
 *     leader hands leadership over
 * @param leaseDuration electionTimeoutMin less the drift of clocks in that time; 0 for no leases
 * @param maxQueueTime the longest wait that a leader may expect for a proposal and still accept it
 */
public record CoreSettings(
    long electionTimeoutMin,
    long electionTimeoutMax,
    long heartbeatInterval,
    long writeStallTimeout,
    int maxAppendBytes,
    int maxInflightBytes,
    int maxInflightAppends,
    int maxWriteBytes,
    int maxEntryBytes,
    long maxUncommittedBytes,
    int maxApplyBatchBytes,
    long maxApplyBacklogBytes,
    long tailBytes,
    int maxPendingReads,
    int maxUncommittedBatches,
    long applyStallTimeout,
    long leaseDuration,
    long maxQueueTime) {

  /** {@return true if a follower promises its vote, and a leader relies on such promises} */
  public boolean hasLeases() {
    return leaseDuration > 0;
  }

  /**
   * The same with another lease.
   *
   * @param duration nanoseconds, at most electionTimeoutMin; 0 for no leases
   * @return the settings
   */
  public CoreSettings withLease(long duration) {
    return new CoreSettings(
        electionTimeoutMin,
        electionTimeoutMax,
        heartbeatInterval,
        writeStallTimeout,
        maxAppendBytes,
        maxInflightBytes,
        maxInflightAppends,
        maxWriteBytes,
        maxEntryBytes,
        maxUncommittedBytes,
        maxApplyBatchBytes,
        maxApplyBacklogBytes,
        tailBytes,
        maxPendingReads,
        maxUncommittedBatches,
        applyStallTimeout,
        duration,
        maxQueueTime);
  }
}

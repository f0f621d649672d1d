package org.raftactors.core;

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

  /**
   * Settings with which a state machine may take as long as it likes.
   *
   * @param electionTimeoutMin as the component of that name
   * @param electionTimeoutMax as the component of that name
   * @param heartbeatInterval as the component of that name
   * @param writeStallTimeout as the component of that name
   * @param maxAppendBytes as the component of that name
   * @param maxInflightBytes as the component of that name
   * @param maxInflightAppends as the component of that name
   * @param maxWriteBytes as the component of that name
   * @param maxEntryBytes as the component of that name
   * @param maxUncommittedBytes as the component of that name
   * @param maxApplyBatchBytes as the component of that name
   * @param maxApplyBacklogBytes as the component of that name
   * @param tailBytes as the component of that name
   * @param maxPendingReads as the component of that name
   * @param maxUncommittedBatches as the component of that name
   */
  public CoreSettings(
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
      int maxUncommittedBatches) {
    this(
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
        Long.MAX_VALUE);
  }

  /**
   * Settings without leases, and with a queue time of one second.
   *
   * @param electionTimeoutMin as the component of that name
   * @param electionTimeoutMax as the component of that name
   * @param heartbeatInterval as the component of that name
   * @param writeStallTimeout as the component of that name
   * @param maxAppendBytes as the component of that name
   * @param maxInflightBytes as the component of that name
   * @param maxInflightAppends as the component of that name
   * @param maxWriteBytes as the component of that name
   * @param maxEntryBytes as the component of that name
   * @param maxUncommittedBytes as the component of that name
   * @param maxApplyBatchBytes as the component of that name
   * @param maxApplyBacklogBytes as the component of that name
   * @param tailBytes as the component of that name
   * @param maxPendingReads as the component of that name
   * @param maxUncommittedBatches as the component of that name
   * @param applyStallTimeout as the component of that name
   */
  public CoreSettings(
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
      long applyStallTimeout) {
    this(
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
        0,
        1_000_000_000);
  }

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

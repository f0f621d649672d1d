package org.raftactors;

/**
 * Reason for a rejection. A rejected request has not happened and never will, so it is safe to try
 * again. This enum never grows: {@link Rejection#cause()} is more precise, and tells whether a
 * retry can help.
 */
public enum RejectReason {
  /** The replica does not lead its partition; the rejection names the leader if it is known. */
  NOT_LEADER,
  /** Too much is under way; try again after the time that the rejection names. */
  OVERLOADED,
  /**
   * The leader's disk is nearly full, so it takes no new commands; it still serves reads. It goes
   * on by itself when there is room. That may take long, so clients leave it to their callers to
   * try again.
   */
  NO_SPACE,
  /**
   * The replica still reads its log, or waits for its turn to; or it has no state machine yet that
   * could answer a stale read.
   */
  RESTORING,
  /**
   * The command is larger than {@code raft-actors.partition.max-entry-bytes}, or the leader cannot
   * read it and says why in its log; or the answer to a query does not fit a message. The reason
   * also stands for other mistakes in a request that have nothing to do with size, such as a key of
   * another partition: see {@link Rejection#cause()}. Do not try again.
   */
  TOO_LARGE,
  /**
   * The request cannot be served now: leadership is being handed over, storage stalls, the replica
   * has stopped, or it is further behind than a stale read allows. Some causes do not pass, such as
   * a query at which the state machine has thrown: see {@link Rejection#retryCanHelp()}.
   */
  UNAVAILABLE
}

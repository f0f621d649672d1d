package org.raftactors;

/** Reason for an unknown outcome of a proposal. Trying again may apply it twice. */
public enum UnknownReason {
  /** The replica lost leadership while the proposal was under way. */
  LEADERSHIP_LOST,
  /** Another entry stands where the proposal's entry was; it may still come back by another way. */
  SUPERSEDED,
  /**
   * The caller's node or actor system stopped, the leader stopped while a plain proposal was in
   * flight, or the partition was removed.
   */
  STOPPED,
  /**
   * No answer came in time: within the caller's deadline, before the session expired, or before the
   * client gave up a silent connection for another way to the leader.
   */
  TIMED_OUT,
  /**
   * It was applied, but what came out of it is lost: the result codec could not encode it, as with
   * a result of {@code null}, it is too large or found no room on its way, it is no longer kept for
   * a retry, or the replica that waited for it received a snapshot that another replica took later.
   */
  RESULT_LOST
}

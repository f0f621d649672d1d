package org.raftactors.internal.core.sleep;

/** Reasons from outside of the protocol for which a replica is woken. */
public enum WakeCause {
  /** A client needs the partition, which then stays awake for the whole idle time. */
  REQUEST,
  /** The leader's process seems to be gone, and this follower is the first to campaign. */
  LEADER_GONE,
  /** Something around the partition has changed. It sleeps again as soon as all is well. */
  CHECK
}

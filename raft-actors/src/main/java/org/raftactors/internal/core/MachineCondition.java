package org.raftactors.internal.core;

/**
 * Condition of a replica's state machine, which decides whether it can answer clients. In every
 * condition the replica votes and acknowledges entries as usual, since its log is complete.
 */
public enum MachineCondition {
  /** It applies what is committed, and answers. */
  SERVING,
  /**
   * It is being made, restores a snapshot of its own, waits for a call of an earlier one, or waits
   * for the comparison of its state.
   */
  STARTING,
  /** The state that the log stands on is lost: only a snapshot of another replica helps. */
  MISSING,
  /** It takes over a snapshot of another replica. */
  INSTALLING,
  /** It has been in one call for longer than the apply-stall time-out. */
  STALLED,
  /** It met an entry that this version of the application cannot apply. */
  BLOCKED
}

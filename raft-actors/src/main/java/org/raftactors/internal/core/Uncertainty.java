package org.raftactors.internal.core;

/** The reason why the outcome of a proposal is not known: it may or may not take effect. */
public enum Uncertainty {
  /** Leadership was lost while the entry was under way. */
  LEADERSHIP_LOST,
  /** Another entry stands at the index where the proposal's was (rule 8). */
  SUPERSEDED,
  /**
   * The entry is committed, but others apply it: its effect came with a snapshot that another
   * replica took, or the state machine here is blocked. What its result was nobody here knows.
   */
  APPLIED_BY_SNAPSHOT,
  /** The replica stops. */
  STOPPED
}

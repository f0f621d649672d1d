package org.raftactors.internal.core;

/** The reason of a refusal: what was refused has not happened and never will. */
public enum Refusal {
  /** This replica does not lead. */
  NOT_LEADER,
  /** Too much is under way: uncommitted bytes, unapplied bytes, or waiting reads. */
  OVERLOADED,
  /** Leadership is being handed over. */
  TRANSFERRING,
  /** The entry is larger than the limit, or a read asks for an entry that is not committed. */
  TOO_LARGE,
  /** The replica's disk does not answer. */
  STORAGE_STALLED,
  /** The disk has filled up while the proposal waited for its batch. */
  NO_SPACE,
  /** The log time may be about to leap, so nothing may be counted from it. */
  CLOCK_LEAPT,
  /** The log time is outside the times that the proposal allows for its entry. */
  EXPIRED,

  /** The request names another generation than the log, or the partition is sealed. */
  FENCED,
  /** The replica stops. */
  STOPPED
}

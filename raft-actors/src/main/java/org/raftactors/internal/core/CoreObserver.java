package org.raftactors.internal.core;

import org.raftactors.TransferOutcome;

/**
 * Hears what the core does, for metrics and logs. Called within a step: it must neither call the
 * core nor throw. No decision depends on it.
 */
public interface CoreObserver {
  /** Ignores everything. */
  CoreObserver NONE = new CoreObserver() {};

  /** Reason for which a leader gives up its leadership. */
  enum Resignation {
    /** No majority has answered for an election timeout. */
    NO_MAJORITY,
    /** A majority answers, but nothing is committed or served. */
    NO_PROGRESS,
    /** A transfer of leadership was requested. */
    REQUESTED,
    /** Its disk has not answered for an election timeout. */
    SLOW_DISK,
    /** Its state machine cannot serve. */
    STATE_MACHINE,
    /** It is no voter any more. */
    NO_VOTER
  }

  /**
   * This leader has committed a batch of commands.
   *
   * @param commands number of commands
   * @param nanos time since the first of them was admitted
   */
  default void committed(int commands, long nanos) {}

  /**
   * This leader sends its periodic heartbeats.
   *
   * @param lateNanos time since they were due
   */
  default void heartbeatDue(long lateNanos) {}

  /**
   * This leader steps down, or has handed over.
   *
   * @param reason the reason
   */
  default void resigned(Resignation reason) {}

  /**
   * A transfer of leadership has ended.
   *
   * @param outcome its outcome
   */
  default void transferEnded(TransferOutcome outcome) {}
}

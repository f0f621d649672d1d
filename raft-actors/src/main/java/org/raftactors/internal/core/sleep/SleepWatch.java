package org.raftactors.internal.core.sleep;

import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;

/**
 * The node that watches over a sleeping replica. Its answers are advice: wrong ones cost time or
 * messages, and never an entry. Called on the replica's thread, so without I/O.
 */
public interface SleepWatch {

  /** {@return nanoseconds without a request before sleep; {@link Long#MAX_VALUE} for never} */
  long sleepAfter();

  /**
   * Tells whether a member reads the messages of sleep, and is watched over, too.
   *
   * @param member another replica
   * @return false if that is unknown
   */
  boolean knowsSleep(ReplicaId member);

  /**
   * Tells whether the node of a member has fallen silent.
   *
   * @param member any replica
   * @return false of the watched one, and if it is unknown
   */
  boolean isAbsent(ReplicaId member);

  /** {@return true if so many replicas are awake on the node that their heartbeats are a load} */
  boolean isCrowded();

  /**
   * Learns that the replica sleeps, or does not any more. The watch has to wake it when {@link
   * WakeRules} say so, and when one of its partners does not sleep at the same term and index.
   *
   * @param asleep null if it is awake or has stopped
   */
  void changed(@Nullable Asleep asleep);
}

package org.raftactors.internal.actor.machine;

import org.apache.pekko.annotation.InternalApi;

/**
 * Marks a state machine of the library that counts no deadline from the log time. It takes writes
 * even while that time may be about to leap.
 */
@InternalApi
public interface Timeless {

  /** A storage adapter answers for the state machine that it runs. */
  default boolean isTimeless() {
    return true;
  }

  static boolean is(Object machine) {
    return machine instanceof Timeless marked && marked.isTimeless();
  }
}

package org.raftactors.cluster.internal.client;

import java.util.function.IntPredicate;
import org.raftactors.cluster.internal.client.once.ExactlyOnceGate;

/**
 * Tells a client which requests the cluster's format level allows.
 *
 * @param forSessions the gate for sessions, tickets and typed commands
 * @param forOwners the gate for request ids and timers
 * @param levels answers {@link #askForLevel}
 */
public record Gates(ExactlyOnceGate forSessions, ExactlyOnceGate forOwners, IntPredicate levels) {

  /** Takes a step towards a format level, and returns false if waiting for it is of no use. */
  public boolean askForLevel(int level) {
    return levels.test(level);
  }
}

package org.raftactors.internal.support.monitoring;

import java.util.Optional;

/**
 * Work that a replica cannot do, although it serves.
 *
 * @param unreadableTimers number of due timers that it has left pending as the leader, because its
 *     codec cannot read their commands, or these have failed
 * @param snapshotFailure reason why its last attempt at a snapshot failed; empty after a success
 * @param receiveFailure reason why it did not get the last snapshot that its leader sent; empty
 *     after a success
 */
public record Setbacks(
    int unreadableTimers, Optional<String> snapshotFailure, Optional<String> receiveFailure) {

  /** Of a replica that can do everything. */
  public static final Setbacks NONE = new Setbacks(0, Optional.empty(), Optional.empty());
}

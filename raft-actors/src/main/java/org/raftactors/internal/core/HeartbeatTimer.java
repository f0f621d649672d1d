package org.raftactors.internal.core;

/**
 * The time of a leader's next heartbeat. All leaders of a process choose the same moments, since
 * they share its clock: sent together, many heartbeats wake few threads, and leave in few packets.
 *
 * <p>An idle leader sends only four heartbeats in each {@code election-timeout-min}. If more than
 * 64 replicas on a node are awake, its busy leaders use that rate too. Followers then learn of the
 * latest commit later, and a leader takes longer to notice a lost message.
 */
final class HeartbeatTimer {

  private final ReplicaState state;
  private long dueAt;
  private boolean atRest;

  HeartbeatTimer(ReplicaState state) {
    this.state = state;
  }

  long dueAt() {
    return dueAt;
  }

  /** Waits at least half of the interval: a leader that was late already must not hurry. */
  void start(long interval) {
    dueAt = (state.now() + interval + interval / 2) / interval * interval;
    atRest = interval > state.settings.heartbeatInterval();
  }

  /** Returns to the configured interval. */
  void endRest() {
    if (atRest) {
      long before = dueAt;
      start(state.settings.heartbeatInterval());
      dueAt = Math.min(dueAt, before);
    }
  }
}

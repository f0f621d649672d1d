package org.raftactors.internal.core;

/**
 * Estimates how long the state machine still applies its log after a start. It begins when the
 * machine is there, and is over once that had all that a leader had committed. Nothing of this is
 * durable.
 */
final class Replay {

  private boolean over = true;
  private long beganAt;
  private long beganFrom;
  private long applied;

  void begins(long appliedIndex, long now) {
    over = false;
    beganAt = now;
    beganFrom = appliedIndex;
    applied = appliedIndex;
  }

  void applied(long index) {
    applied = index;
  }

  void ends() {
    over = true;
  }

  /**
   * Tells a long replay from the few entries that a replica always has to apply.
   *
   * @param nanos duration that counts as long, in nanoseconds
   * @return true also while nothing is known about its speed
   */
  boolean lasts(long commitIndex, long now, long nanos) {
    if (over || applied >= commitIndex) {
      return false;
    }
    double perEntry = (double) (now - beganAt) / (applied - beganFrom);
    return applied == beganFrom || perEntry * (commitIndex - applied) >= nanos;
  }
}

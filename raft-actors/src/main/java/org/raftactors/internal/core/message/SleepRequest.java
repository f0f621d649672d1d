package org.raftactors.internal.core.message;

/**
 * Asks a follower to sleep. Takes the place of a heartbeat, and is acknowledged as one.
 *
 * @param term the leader's term
 * @param lastIndex end of the leader's log, which is of this term and committed
 * @param round of heartbeats
 */
public record SleepRequest(long term, long lastIndex, long round) implements RaftMessage {

  /** {@return the heartbeat that this stands for} */
  public Heartbeat heartbeat() {
    return new Heartbeat(term, lastIndex, round);
  }
}

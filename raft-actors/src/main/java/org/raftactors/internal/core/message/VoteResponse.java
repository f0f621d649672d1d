package org.raftactors.internal.core.message;

/**
 * Answers a vote request. A grant leaves only when it is durable.
 *
 * @param term the voter's current term
 * @param granted true if the vote was given
 * @param clockMillis the voter's wall clock when this left, 0 if it does not tell
 */
public record VoteResponse(long term, boolean granted, long clockMillis) implements RaftMessage {

  /**
   * Without a clock.
   *
   * @param term the voter's current term
   * @param granted true if the vote was given
   */
  public VoteResponse(long term, boolean granted) {
    this(term, granted, 0);
  }
}

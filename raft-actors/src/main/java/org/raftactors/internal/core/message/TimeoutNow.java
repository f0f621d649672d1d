package org.raftactors.internal.core.message;

/**
 * Asks an up-to-date follower to start an election at once, without pre-vote (thesis 3.10).
 *
 * @param term the leader's term; a late one of an older term does nothing
 * @param lastIndex a follower with a longer log does nothing, since the leader has gone on and may
 *     hold a lease again
 */
public record TimeoutNow(long term, long lastIndex) implements RaftMessage {

  /** The last index of one that is obeyed however late it comes. */
  public static final long ANY_LOG = Long.MAX_VALUE;

  /**
   * For a log of any length.
   *
   * @param term as the component of that name
   */
  public TimeoutNow(long term) {
    this(term, ANY_LOG);
  }
}

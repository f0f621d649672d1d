package org.raftactors.internal.core.replication;

/**
 * Snapshots for one follower: one at a time, and after one that failed another only after a wait,
 * which doubles. Kept by the leader in memory only.
 */
final class SnapshotRetry {

  private boolean sending;
  private long wait;
  private long notBefore = Long.MIN_VALUE;

  boolean isSending() {
    return sending;
  }

  /**
   * Counts a snapshot as under way.
   *
   * @param now the current time
   * @return false while one is under way or the wait is not over
   */
  boolean start(long now) {
    if (sending || now < notBefore) {
      return false;
    }
    sending = true;
    return true;
  }

  /** None is under way any more, delivered or not. */
  void ended() {
    sending = false;
  }

  /**
   * Makes the next one wait, twice as long as the last time.
   *
   * @param now the current time
   * @param first the first wait
   * @param longest the longest wait
   */
  void backOff(long now, long first, long longest) {
    wait = Math.min(Math.max(first, 2 * wait), longest);
    notBefore = now + wait;
  }

  /** Forgets failed attempts: the next one may start at once. */
  void reset() {
    wait = 0;
    notBefore = Long.MIN_VALUE;
  }
}

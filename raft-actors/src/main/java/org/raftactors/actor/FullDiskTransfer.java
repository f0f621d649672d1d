package org.raftactors.actor;

import org.raftactors.util.BackOff;

/**
 * Time at which a leader whose disk is full hands leadership over: some while after it has had to
 * refuse a proposal, and twice as long after that in its next leadership that begins so. Nobody
 * knows whether the others have room: where none has, leadership goes round, more slowly each time.
 *
 * <p>Kept by one incarnation of a replica, over its leaderships; forgotten when there is room.
 */
final class FullDiskTransfer {

  /** The longest wait, in first waits. */
  private static final long LONGEST = 256;

  private BackOff wait;
  private long refusingInTerm = -1;
  private long dueAt;

  /**
   * Makes one.
   *
   * @param firstWait nanoseconds
   */
  FullDiskTransfer(long firstWait) {
    this.wait = BackOff.of(firstWait, LONGEST * firstWait);
  }

  /**
   * A proposal was refused.
   *
   * @param term in which this replica leads
   * @param now monotonic nanoseconds
   * @return true if leadership is to be handed over now
   */
  boolean isDue(long term, long now) {
    if (term != refusingInTerm) {
      refusingInTerm = term;
      dueAt = now + wait.pause();
    }
    if (now - dueAt < 0) {
      return false;
    }
    wait = wait.doubled();
    dueAt = now + wait.pause(); // if nobody takes it
    return true;
  }

  /** A proposal was not refused. */
  void roomIsBack() {
    wait = wait.reset();
    refusingInTerm = -1;
  }
}

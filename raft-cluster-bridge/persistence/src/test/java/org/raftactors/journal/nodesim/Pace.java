package org.raftactors.journal.nodesim;

/**
 * Limits the rate at which all consumers of a process together handle changes, as their database
 * would. With the tiny buffers of these runs, each change costs two reads. A few consumers that
 * catch up without any limit would therefore keep the process as busy as a retry that never waits.
 */
final class Pace {

  private static final long NANOS_FOR_A_CHANGE = 2_000_000;
  private static final int CHANGES_WITHOUT_A_WAIT = 300;

  private long freeAt;

  /** Notes a change, and returns the nanoseconds for which its consumer must wait. */
  long waitAfterAChange(long now) {
    freeAt =
        Math.max(freeAt, now - CHANGES_WITHOUT_A_WAIT * NANOS_FOR_A_CHANGE) + NANOS_FOR_A_CHANGE;
    return Math.max(0, freeAt - now);
  }
}

package org.raftactors.testkit.simulation.world;

/**
 * Ways in which a disk breaks its promises. With any of them a schedule must fail sooner or later:
 * this tests the checks themselves.
 */
public enum Misbehaviour {
  /** None: an honest disk, which loses what was not synced and nothing else. */
  NONE,
  /** A write is reported as done, but is in a cache that a crash empties until the next one. */
  ACKNOWLEDGE_BEFORE_DURABLE,
  /** A start does not find the last write, though it was synced. */
  LOSE_LAST,
  /** A start does not find the vote. */
  FORGET_VOTE,
  /** A replica that has ended is started again, and takes its empty journal for a new one. */
  FORGET_END,
  /** A replica that has ended is started again, from an older image of its disk. */
  END_IS_UNDONE
}

package org.raftactors.testkit.simulation.world;

/** Messages between the sender and the receiver of a snapshot. */
sealed interface SnapshotPost {

  /**
   * A snapshot is offered, again and again until it is taken.
   *
   * @param sending the transfer
   * @param term in which that is
   * @param file the offered snapshot
   */
  record Offer(Sending sending, long term, SnapshotFile file) implements SnapshotPost {}

  /**
   * It is on its way.
   *
   * @param sending the transfer
   */
  record Coming(Sending sending) implements SnapshotPost {}

  /**
   * It has ended for the receiver.
   *
   * @param sending the transfer
   * @param delivered true if the receiver has all of it, and knows
   */
  record Ended(Sending sending, boolean delivered) implements SnapshotPost {}
}

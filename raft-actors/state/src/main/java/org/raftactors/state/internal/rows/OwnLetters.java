package org.raftactors.state.internal.rows;

/**
 * Watches the letters that keys send to themselves, as they do with due commands. Each letter that
 * fails takes a log entry of its own, and other letters for the partition wait behind it. So while
 * most of them fail, only a few may be under way. Belongs to a {@link BacklogCount}; nothing is
 * durable.
 */
final class OwnLetters {

  private static final long FEW = 32 << 10;

  /** The weight that waits in pairs that are not stalled. */
  private long moving;

  /** By how much the recently stalled letters outweigh the settled ones. */
  private long failing;

  void addMoving(long weight) {
    moving += weight;
  }

  /** Takes a negative weight if the pair goes on. */
  void addStalled(long weight) {
    moving -= weight;
    failing = Math.max(0, Math.min(2 * FEW, failing + weight));
  }

  void settled(long weight) {
    failing = Math.max(0, failing - weight);
  }

  /** Tells whether further due commands must wait until these letters have arrived or stalled. */
  boolean delayOthers() {
    return failing >= FEW && moving >= FEW;
  }
}

package org.raftactors.internal.core;

import java.util.ArrayDeque;

/**
 * Sending times of a leader's heartbeat rounds that no majority has acknowledged yet. An
 * acknowledgement proves leadership as of the moment when its round left, however late it is read.
 * Bounded: a round that is not kept counts as the last one kept before it, so as older than it is.
 */
final class RoundTimes {

  /** Rounds that are kept. */
  static final int MOST = 1_024;

  /** Rounds that leave within this time count as the first of them. */
  static final long RESOLUTION = 1_000_000;

  private record Round(long id, long sentAt) {}

  private final ArrayDeque<Round> open = new ArrayDeque<>();
  private long confirmedAt;

  /**
   * Begins with a leadership, whose first entry a majority must accept before anybody asks.
   *
   * @param now when it begins
   */
  RoundTimes(long now) {
    this.confirmedAt = now;
  }

  /** A round leaves, later than all before. */
  void sent(long id, long now) {
    Round last = open.peekLast();
    if (open.size() < MOST && (last == null || now - last.sentAt() >= RESOLUTION)) {
      open.addLast(new Round(id, now));
    }
  }

  /**
   * Forgets what a majority has acknowledged.
   *
   * @param id the highest round of which that is known
   * @return when it left, or a little earlier
   */
  long confirmed(long id) {
    while (!open.isEmpty() && open.getFirst().id() <= id) {
      confirmedAt = open.removeFirst().sentAt();
    }
    return confirmedAt;
  }
}

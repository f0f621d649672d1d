package org.raftactors.internal.core;

import java.util.ArrayDeque;

/**
 * The time that a leader's proposals wait, from their admission until they are applied. Bounds in
 * bytes alone let small commands queue for minutes before a slow state machine or follower, and
 * then every answer comes too late. Lives for one leadership; nothing is durable.
 *
 * <p>The rate under light load says little about capacity, since batches grow with the load. So it
 * refuses nothing until a proposal has really waited for half of the limit.
 */
final class ProposalQueue {

  /** Proposals that are admitted however slowly they go: they keep the measurement alive. */
  private static final int ALWAYS_ADMITTED = 32;

  private record Batch(long lastIndex, int commands, long since) {}

  private final long limit;
  private final ArrayDeque<Batch> batches = new ArrayDeque<>(2);
  private final DrainRate rate = new DrainRate();
  private long appended;
  private long congestedUntil = Long.MIN_VALUE;

  ProposalQueue(long limit) {
    this.limit = limit;
  }

  /** Notes a batch of entries, whose first command was admitted at {@code since}. */
  void appended(long lastIndex, int commands, long since, long now) {
    if (batches.isEmpty()) {
      rate.filled(now);
    }
    batches.add(new Batch(lastIndex, commands, since));
    appended += commands;
  }

  /** Notes that proposals which were admitted at {@code since} must go on waiting. */
  void held(long since, long now) {
    if (now - since > limit / 2) {
      congestedUntil = now + limit;
    }
  }

  void applied(long index, long now) {
    long before = appended;
    while (!batches.isEmpty() && batches.getFirst().lastIndex() <= index) {
      if (hasWaitedLong(now)) {
        congestedUntil = now + limit;
      }
      appended -= batches.removeFirst().commands();
    }
    if (appended < before) {
      rate.drained(before - appended, now);
    }
  }

  /** Tells whether a proposal would wait too long behind the entries and so many other commands. */
  boolean isFull(int gathered, long now) {
    return appended + gathered >= ALWAYS_ADMITTED
        && (now < congestedUntil || hasWaitedLong(now))
        && rate.timeFor(appended + gathered, now) > limit;
  }

  long retryAfter(int gathered, long now) {
    if (batches.isEmpty()) {
      rate.filled(now);
    }
    return rate.retryAfter(appended + gathered, now);
  }

  private boolean hasWaitedLong(long now) {
    return !batches.isEmpty() && now - batches.getFirst().since() > limit / 2;
  }
}

package org.raftactors.cluster.internal.client.plain;

import java.time.Duration;
import java.util.ArrayDeque;

/**
 * Number of proposals on their way, so that under load more gather and leave in larger messages:
 * each message costs every replica a write and several switches between threads. Only those count
 * that were sent after the newest message with all its answers: a leader answers in order, so
 * something of the older ones is lost, or comes late. However many there are, another message may
 * leave after a moment: the answers may all be lost, or far away.
 */
public final class InflightLimit {

  /** Proposals in flight behind which a message leaves only if it carries as many as they are. */
  public static final int MAX = 4;

  /** Longest wait for that. */
  public static final long LONGEST_WAIT = Duration.ofMillis(10).toNanos();

  private final ArrayDeque<ProposalBatch> sent = new ArrayDeque<>();
  private long lastSent;

  void sent(ProposalBatch batch, long now) {
    sent.add(batch);
    lastSent = now;
  }

  /** All of it is answered. */
  void answered(ProposalBatch batch) {
    if (sent.contains(batch)) {
      while (sent.remove() != batch) {
        // older ones do not count any more
      }
    }
  }

  /** No more answers to it are waited for. */
  void givenUp(ProposalBatch batch) {
    sent.remove(batch);
  }

  /** Tells whether this many proposals may leave although they do not fill a message. */
  boolean allowAnother(int waiting, long now) {
    int open = 0;
    for (ProposalBatch batch : sent) {
      open += batch.open;
    }
    return open < MAX || waiting >= open || now - lastSent >= LONGEST_WAIT;
  }

  /** When they will. */
  long allowAnotherAt() {
    return lastSent + LONGEST_WAIT;
  }
}

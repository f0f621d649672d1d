package org.raftactors.cluster.internal.client.once;

/**
 * Decides when an {@link ExactlyOncePipeline} stops waiting for its oldest message, and sends
 * another copy. On a slow link, a copy that comes too early delays all later messages, which causes
 * even more copies. So the wait adapts like the retransmission timeout of TCP. A small message may
 * have a large result, or share its link with many others. Its wait follows the answers too, but a
 * loss does not double it. A failover is not delayed, since the pipeline follows a new leader at
 * once. Times are monotonic nanoseconds.
 *
 * <p>The wait begins at {@code suspect-after}. For a message of 32 KiB or more, it doubles with
 * each retry. After an answer, it is twice the time that the answer took. It always lies between
 * {@code suspect-after} and 16 times that setting.
 */
final class RetryTimeout {

  /** The size from which copies of a message can congest a link. */
  private static final int LARGE_BYTES = 32 << 10;

  /** The longest wait, as a multiple of {@code suspect-after}. */
  private static final int LONGEST = 16;

  private final long suspectAfter;
  private long forLarge;
  private long forSmall;
  private long progressAt = Long.MIN_VALUE;

  RetryTimeout(long suspectAfter) {
    this.suspectAfter = suspectAfter;
    this.forLarge = suspectAfter;
    this.forSmall = suspectAfter;
  }

  /** Returns the time at which the oldest message in flight is overdue. */
  long dueAt(ExactlyOnceBatch oldest) {
    return Math.max(oldest.sentAt, progressAt) + (isLarge(oldest) ? forLarge : forSmall);
  }

  /** Notes an answer to a message that did not leave after the oldest message in flight. */
  void progressed(long now) {
    progressAt = now;
  }

  /** Notes that the leader has committed an entry of a message. */
  void committed(ExactlyOnceBatch batch, long now) {
    if (isLarge(batch)) {
      forLarge = twice(now - batch.sentAt);
    } else {
      forSmall = twice(now - batch.sentAt);
    }
  }

  void expired(ExactlyOnceBatch oldest) {
    if (isLarge(oldest)) {
      forLarge = twice(forLarge);
    }
  }

  private long twice(long time) {
    return Math.max(suspectAfter, Math.min(2 * time, LONGEST * suspectAfter));
  }

  private static boolean isLarge(ExactlyOnceBatch batch) {
    return batch.bytes >= LARGE_BYTES;
  }
}

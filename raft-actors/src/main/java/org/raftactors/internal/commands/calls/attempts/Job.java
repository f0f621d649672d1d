package org.raftactors.internal.commands.calls.attempts;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.commands.calls.StoredCall;

/**
 * A call that the node has on its heap, because it waits for a place, runs, or has an outcome on
 * its way. Only the holder of its runner's lock may use the fields that change.
 */
final class Job {

  /** An attempt that takes so long is slow. */
  private static final long SLOW_NANOS = Duration.ofSeconds(4).toNanos();

  final CallQueue queue;
  final PendingCall call;
  final StoredCall stored;

  /** Orders the jobs of a runner by their arrival. */
  final long number;

  /** It was found on disk. */
  boolean isOld;

  int failures;

  /** The monotonic time at which its last attempt has begun. */
  long startedAt;

  /** The monotonic time at which its pause or its attempt ends, or at which it is abandoned. */
  long until;

  /** Its attempt ends at the deadline of its call, which comes before the timeout. */
  boolean runsUntilDeadline;

  /** The line in which it waits or pauses, if any. */
  @Nullable Line line;

  /** Its call has ended, or its key has changed. Only its row may lead to another attempt. */
  boolean isOutdated;

  boolean hasTimedOut;

  /** Its thread has lost its place, and is still in the handler. */
  boolean isAbandoned;

  /** Interrupts the thread while that is in the handler. */
  @Nullable Runnable interruption;

  /** Cancels the stage that the handler has returned. */
  @Nullable Runnable cancellation;

  Job(CallQueue queue, StoredCall stored, long number) {
    this.queue = queue;
    this.call = stored.call();
    this.stored = stored;
    this.number = number;
  }

  long bytes() {
    return stored.request().length + 2L * call.key().length();
  }

  /** Tells whether its attempt has timed out, or has taken long. */
  boolean isSlow(long now) {
    return hasTimedOut || now - startedAt >= SLOW_NANOS;
  }

  boolean isHanging() {
    return hasTimedOut && interruption != null;
  }
}

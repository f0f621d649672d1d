package org.raftactors.internal.core;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;

/**
 * A read that waits for its read index.
 *
 * @param waiter the local reader, null for a follower's request
 * @param atLeast an entry that the local reader claims to be committed
 * @param follower the follower that asked, null for a local reader
 * @param readId the follower's name for it
 */
record PendingRead(
    @Nullable Object waiter, LogPosition atLeast, @Nullable ReplicaId follower, long readId) {

  static PendingRead local(Object waiter, LogPosition atLeast) {
    return new PendingRead(waiter, atLeast, null, 0);
  }

  static PendingRead remote(ReplicaId follower, long readId) {
    return new PendingRead(null, LogPosition.ZERO, follower, readId);
  }

  /** The waiter of a local read. */
  Object reader() {
    return Objects.requireNonNull(waiter);
  }
}

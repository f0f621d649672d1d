package org.raftactors.internal.core;

import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;

/**
 * A follower's half of a {@link Lease}: for an election timeout after a heartbeat it helps to elect
 * nobody but its sender, or whom a leader hands over to. Unlike stickiness, that outlasts a change
 * of term. Not durable: a replica that starts assumes that it has just promised.
 */
final class VotePromise {

  /** Nanoseconds that each promise lasts; 0 without leases. */
  private final long duration;

  /** Null after a start. */
  private @Nullable ReplicaId holder;

  private long until;

  /** A promise leaves only when its term is durable, so a replica in term 0 has made none. */
  VotePromise(CoreSettings settings, long durableTerm, long now) {
    this.duration = settings.hasLeases() ? settings.electionTimeoutMin() : 0;
    this.until = durableTerm > 0 ? now + duration : now;
  }

  /** Shortens the promise that a start assumes: the replica has not run since that time. */
  void madeNoneSince(long time) {
    if (holder == null) {
      until = Math.min(until, time + duration);
    }
  }

  /** Promises, and returns for how many nanoseconds. */
  long give(ReplicaId leader, long now) {
    holder = leader;
    until = now + duration;
    return duration;
  }

  /** The holder may be voted for: as a candidate it has no lease any more. */
  boolean forbids(ReplicaId candidate, long now) {
    return now < until && !candidate.equals(holder);
  }

  long until() {
    return until;
  }
}

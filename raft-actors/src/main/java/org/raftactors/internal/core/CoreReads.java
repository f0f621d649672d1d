package org.raftactors.internal.core;

import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.LogPosition;

/** The reads of a {@link RaftCore}, and what decides whether a read needs the leader. */
public final class CoreReads {

  private final ReplicaState state;
  private final Replica replica;
  private final CoreSteps steps;

  CoreReads(ReplicaState state, Replica replica, CoreSteps steps) {
    this.state = state;
    this.replica = replica;
    this.steps = steps;
  }

  /**
   * A linearizable read. Its waiter is handed back exactly once: with an {@link Effect.ServeRead}
   * or an {@link Effect.RejectRead}.
   *
   * @param waiter the reader
   * @param now monotonic nanoseconds
   */
  public void read(Object waiter, long now) {
    read(waiter, null, now);
  }

  /**
   * A read that sees an entry. It needs no message if that is known here to be committed, and is
   * linearizable otherwise. An entry that proves not to be committed is {@link Refusal#TOO_LARGE}.
   *
   * @param waiter the reader, handed back as that of a linearizable read
   * @param atLeast the entry; null for whatever is committed anywhere
   * @param now monotonic nanoseconds
   */
  public void read(Object waiter, @Nullable LogPosition atLeast, long now) {
    if (steps.isStopped()) {
      state.effect(new Effect.RejectRead(waiter, Refusal.STOPPED, null));
      return;
    }
    steps.request(now, () -> replica.reads.read(waiter, atLeast));
  }

  /**
   * Tells what a linearizable read must see, if this replica leads and holds a lease. Both clocks
   * must have been read after the read arrived; a pause after that does no harm.
   *
   * @param now monotonic nanoseconds
   * @param wallClockMillis reveals a suspension that the monotonic clock has missed
   * @return the last committed entry, for {@link #read(Object, LogPosition, long)}; null without a
   *     lease
   */
  public @Nullable LogPosition leasedCommit(long now, long wallClockMillis) {
    state.beginStep(now);
    Replication leading = replica.replication();
    boolean holds = leading != null && leading.lease.holds(wallClockMillis);
    return holds && replica.sleep.asleep() == null
        ? state.log.positionAt(state.commitIndex())
        : null;
  }

  /**
   * For stale reads.
   *
   * @param now monotonic nanoseconds
   * @return nanoseconds since the applied state was last known to be the leader's; {@link
   *     Long#MAX_VALUE} if it never was
   */
  public long stalenessNanos(long now) {
    state.beginStep(now);
    replica.refreshOwnFreshness();
    return replica.applying.stalenessNanos();
  }

  /**
   * Tells whether the applied state may only look stale, since an idle leader says little or
   * nothing.
   *
   * @param now monotonic nanoseconds
   * @return true if the leader should be asked before a reader is refused
   */
  public boolean isStaleFromRest(long now) {
    return replica.sleep.explains(stalenessNanos(now));
  }
}

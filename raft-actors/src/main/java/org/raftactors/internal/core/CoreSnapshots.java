package org.raftactors.internal.core;

import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.sleep.WakeCause;

/** Tells a {@link RaftCore} of the snapshots that were saved, sent, received and installed. */
public final class CoreSnapshots {

  private final Replica replica;
  private final CoreSteps steps;

  CoreSnapshots(Replica replica, CoreSteps steps) {
    this.replica = replica;
    this.steps = steps;
  }

  /**
   * A snapshot of the state machine was saved durably: what it makes superfluous leaves the log.
   * Also called with the newest one at the start and after an installation, since what a crash cut
   * short is done then.
   *
   * @param snapshot the snapshot and what may go, all of it applied here
   * @param now monotonic nanoseconds
   */
  public void saved(SavedSnapshot snapshot, long now) {
    steps.run(now, () -> replica.snapshotSaved(snapshot));
  }

  /**
   * Ends what an {@link Effect.SendSnapshot} asked for.
   *
   * @param to the follower
   * @param term of the effect
   * @param index last index in the snapshot, 0 if there was none
   * @param delivered true if the follower has said that it has all of it, durably
   * @param now monotonic nanoseconds
   */
  public void sent(ReplicaId to, long term, long index, boolean delivered, long now) {
    steps.run(now, () -> replica.snapshotSent(to, term, index, delivered));
  }

  /**
   * A snapshot of another replica of this partition is durable here, complete and verified. It is
   * installed if it holds more than this log has; otherwise nothing happens.
   *
   * @param term of the {@link Effect.SendSnapshot} that sent it
   * @param base position and configuration of the snapshot
   * @param timestampMillis of the entry there: entries that follow are never earlier
   * @param now monotonic nanoseconds
   */
  public void received(long term, SnapshotBase base, long timestampMillis, long now) {
    steps.run(now, () -> replica.sleep.wake(WakeCause.CHECK));
    steps.run(now, () -> replica.installation.received(term, base, timestampMillis));
  }

  /**
   * The state machine was replaced as {@link Effect.InstallSnapshot} asked for.
   *
   * @param index last index in the snapshot
   * @param now monotonic nanoseconds
   */
  public void installed(long index, long now) {
    steps.run(now, () -> replica.installation.installed(index));
  }
}

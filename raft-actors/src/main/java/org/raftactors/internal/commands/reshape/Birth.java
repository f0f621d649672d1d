package org.raftactors.internal.commands.reshape;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.raftactors.ReplicaSpec;
import org.raftactors.StateMachine;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.snapshot.SnapshotInfo;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Fence;

/**
 * The right of a replica to found the child of a split: its seed is durable. It may carry the same
 * state in memory, which is taken or discarded once, on any thread. After a crash the parent's
 * replay makes another, unless the child has a journal by then.
 */
public final class Birth {

  /** Position of every seed. */
  public static final LogPosition SEED = new LogPosition(1, 1);

  /**
   * The content of a seed in memory.
   *
   * @param machine as the parent's state machine gave it away
   * @param hosted sessions, request ids, tickets and timers of its keys
   * @param close closes the state machine
   */
  public record State(StateMachine<?, ?, ?> machine, ExactlyOnceState hosted, Runnable close) {}

  private final ReplicaSpec spec;
  private final SnapshotInfo seed;
  private final boolean campaigns;
  private final AtomicReference<@Nullable State> state;

  /**
   * Makes a birth.
   *
   * @param spec the child's replica
   * @param seed durable in its store
   * @param campaigns true where the parent leads
   * @param state null if the child has to restore the seed
   */
  public Birth(ReplicaSpec spec, SnapshotInfo seed, boolean campaigns, @Nullable State state) {
    this.spec = spec;
    this.seed = seed;
    this.campaigns = campaigns;
    this.state = new AtomicReference<>(state);
  }

  /**
   * {@return the base of a child's log: the parent's members, in the generation of the split}
   *
   * @param parent the configuration in the entry of the split
   */
  public static SnapshotBase base(Configuration parent) {
    Fence fence = new Fence(parent.fence().generation(), false);
    return new SnapshotBase(
        SEED,
        new Configuration(
            parent.voters(), parent.learners(), List.of(), parent.lastReplica(), fence));
  }

  /** {@return the child's replica, which has the id of the parent's} */
  public ReplicaSpec spec() {
    return spec;
  }

  /** {@return the child's first snapshot} */
  public SnapshotInfo seed() {
    return seed;
  }

  /** {@return true if this replica does not wait for an election timeout} */
  public boolean campaigns() {
    return campaigns;
  }

  /** {@return the state in memory, now the caller's to close; null if there is none any more} */
  public @Nullable State take() {
    return state.getAndSet(null);
  }

  /** Closes the state in memory, unless it was taken. The seed stays, and can still be started. */
  public void discard() {
    State left = take();
    if (left != null) {
      left.close().run();
    }
  }
}

package org.raftactors.internal.actor.machine.starting;

import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.Tenancy;
import org.raftactors.internal.commands.apply.ExactlyOnceCheckpoint;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.post.CheckpointStore;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.once.ExactlyOnceRestore;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.core.write.DurableState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a state machine on disk stores an {@link ExactlyOnceCheckpoint}, and whether a start
 * may use it. A large state takes snapshots seldom, and without a checkpoint the {@link
 * ExactlyOnceReplay} reads all entries since the newest snapshot.
 *
 * <p>An instance belongs to the {@code StateMachineHost}. A checkpoint is written in one atomic
 * batch with the rows, so a crash leaves an earlier checkpoint with earlier rows. It only shortens
 * a replay that snapshots and log would also allow, so losing it costs nothing but time.
 *
 * <p>A start reads all entries since the snapshot if the checkpoint is unreadable or would exceed
 * 16 MiB. Without recording, request ids count towards that size, and so do up to 16 bytes for each
 * failed or repeated request in the log. Such a start also restores the snapshot if more than 60
 * entries since then were refused.
 */
public final class Checkpoints {
  private static final StepBound INTERVAL =
      new StepBound("bytes of entries between two checkpoints", 256 << 10, 1);

  /** A table waits one more interval for each such part, so writing it costs little per entry. */
  private static final long PART_BYTES = 32 << 10;

  /** Copying a larger table would hold up the commands, and take too much memory. */
  private static final long MAX_TABLE_BYTES = 16 << 20;

  private static final Logger logger = LoggerFactory.getLogger(Checkpoints.class);

  private final Tenancy tenancy;
  private long bytesSinceLast;

  public Checkpoints(RecoveredStateMachine<?, ?, ?> start) {
    ExactlyOnceReplay.Ahead ahead = start.ahead();
    this.tenancy = start.tenancy();
    this.bytesSinceLast = ahead == null ? 0 : ahead.replayedBytes();
  }

  /**
   * Counts an entry that was applied in full, and adds a checkpoint to the open batch if one is
   * due.
   *
   * @param endsBatch true if the batch has no further entry
   */
  public void applied(LogEntry entry, ExactlyOnceState state, boolean endsBatch) {
    bytesSinceLast += entry.sizeBytes();
    if (endsBatch && tenancy.results() instanceof CheckpointStore store) {
      long size = state.estimatedBytes();
      if (size <= MAX_TABLE_BYTES && bytesSinceLast >= INTERVAL.get() * (1 + size / PART_BYTES)) {
        store.replaceCheckpoint(state.checkpoint(entry.position()).encode());
        bytesSinceLast = 0;
      }
    }
  }

  /**
   * Renews the checkpoint before a snapshot. A purge takes a snapshot, and must leave no expired
   * result or command behind. Deleting would not do, because the snapshot may never be finished.
   */
  public static void renew(Tenancy tenancy, ExactlyOnceState state, LogPosition position) {
    if (tenancy.results() instanceof CheckpointStore store && store.checkpoint() != null) {
      boolean fits = state.estimatedBytes() <= MAX_TABLE_BYTES;
      store.replaceCheckpoint(fits ? state.checkpoint(position).encode() : null);
    }
  }

  /**
   * Moves the beginning of a replay forward to the stored checkpoint, if that fits. A replay must
   * not skip a split or merge, because the new partitions may still depend on it. Blocks.
   */
  static ExactlyOnceReplay.Origin shorten(
      ExactlyOnceReplay.Origin from, RecoveredStateMachine<?, ?, ?> own, DurableState durable) {
    byte[] stored =
        from.index() < own.position().index()
                && own.tenancy().results() instanceof CheckpointStore store
            ? store.checkpoint()
            : null;
    if (stored == null) {
      return from;
    }
    ReplicaBlueprint<?, ?, ?> blueprint = own.blueprint();
    ExactlyOnceRestore restore =
        new ExactlyOnceRestore(
            blueprint.spec().partition().value(),
            blueprint.settings().keptResultsBytes(),
            own.tenancy().resultMemory());
    ExactlyOnceCheckpoint checkpoint;
    try {
      checkpoint = ExactlyOnceCheckpoint.decode(stored, restore);
    } catch (IllegalArgumentException e) {
      logger.warn(
          "{} reads its log instead of its checkpoint: {}", blueprint.label(), e.getMessage());
      return from;
    }
    long index = checkpoint.position().index();
    boolean fits =
        index > from.index()
            && index <= own.position().index()
            && durable.terms().contains(checkpoint.position())
            && durable.configurations().at(index).fence().equals(from.state().fence());
    return fits
        ? new ExactlyOnceReplay.Origin(from.state().with(checkpoint), index, from.snapshot())
        : from;
  }
}

package org.raftactors.internal.commands.reshape;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.raftactors.PartitionId;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.snapshot.SnapshotStore;

/**
 * The node, as one replica sees it in splits and merges. Called on any thread, and again whenever
 * the replica replays its log. Only {@link #openStaged} may block. With the defaults no child
 * starts, and the log keeps each split for ever.
 */
public interface ReshapeWatch {

  /** For a replica without a node. */
  ReshapeWatch NONE = new ReshapeWatch() {};

  /**
   * Decides whether the child's first snapshot, its seed, is written here. If so, the child must
   * not start before {@link #born} or {@link #passed}.
   *
   * @param child of a split that is being applied
   * @return false if its replica here has a journal, runs or has left
   */
  default CompletionStage<Boolean> wantsSeed(PartitionId child) {
    return CompletableFuture.completedStage(false);
  }

  /**
   * Learns that a seed is durable.
   *
   * @param birth to be given to the child's replica, or discarded
   */
  default void born(Birth birth) {
    birth.discard();
  }

  /**
   * Waits until a majority of the child has its state. The parent takes no snapshot until then.
   *
   * @param child of a split that is being applied
   * @return completed once the child is known to have committed an entry of its own
   */
  default CompletionStage<?> settled(PartitionId child) {
    return new CompletableFuture<>();
  }

  /**
   * Learns how far the state machine is. A child up to there that was not {@linkplain #born born}
   * gets its state from its leader.
   *
   * @param fence in force at the last applied entry
   */
  default void passed(Fence fence) {}

  /**
   * Learns of a durable snapshot. Sources that were absorbed up to there need not stay staged.
   *
   * @param fence in force at that snapshot
   */
  default void saved(Fence fence) {}

  /**
   * Opens the staged snapshot of a source. Called from the replica's start on.
   *
   * @param source the wanted state
   * @return the bytes, which the caller closes; empty if they are not here
   * @throws IOException if they cannot be opened
   */
  default Optional<SnapshotStore.Content> openStaged(MergeSource source) throws IOException {
    return Optional.empty();
  }

  /**
   * Learns that a staged snapshot is verified and restored.
   *
   * @param source its state
   */
  default void ready(MergeSource source) {}

  /**
   * Learns that a snapshot is absent or damaged, and has to be staged again.
   *
   * @param source its state
   * @param reason in words
   */
  default void lacks(MergeSource source, String reason) {}

  /**
   * Learns that the application cannot restore a staged snapshot. Another copy would not help.
   *
   * @param source its state
   * @param reason in words
   */
  default void refuses(MergeSource source, String reason) {}
}

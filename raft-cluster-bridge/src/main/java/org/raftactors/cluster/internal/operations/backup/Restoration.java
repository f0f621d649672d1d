package org.raftactors.cluster.internal.operations.backup;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.bootstrap.RestoredAt;
import org.raftactors.cluster.internal.support.settings.ClusterKind;
import org.raftactors.internal.support.process.Stages;

/** The backup that was restored beside the store of a node, if any. */
public interface Restoration {

  /** Its id; empty if there is none, or none that can be read. */
  String origin();

  /** Number of its partitions, which the new cluster has, too; empty if there is no backup. */
  default OptionalInt partitions() {
    return OptionalInt.empty();
  }

  /** The kind of its cluster, which the new cluster has, too; empty if there is no backup. */
  default Optional<ClusterKind> kind() {
    return Optional.empty();
  }

  /** The digits with which the new cluster's id ends; empty if there is no backup. */
  default String family() {
    return "";
  }

  /** Tells whether it has all partitions of an even cluster as of one instant. */
  default boolean isEven() {
    return false;
  }

  /** The reason why it cannot be read, and what to do; empty if it can, or if there is none. */
  String problem();

  /**
   * Gives the replicas of this node its snapshots, as those of a new cluster. Waits while a disk
   * has no room for them. Does not block.
   *
   * @return the position of each partition, by its id, once all are durable; fails with a message
   *     that says what is wrong and what to do
   */
  CompletionStage<Map<Long, RestoredAt>> takeOver(NodeRecord cluster);

  /** Returns the reason why {@link #takeOver} waits, or an empty text if it does not wait. */
  default String waitsFor() {
    return "";
  }

  /** It is needed no more, now or since an earlier run. Does nothing if there is none. */
  void remove();

  /** The failure of a stage in words. */
  static String reason(@Nullable Throwable failure) {
    Throwable cause = Stages.cause(failure);
    return cause == null || cause.getMessage() == null ? String.valueOf(cause) : cause.getMessage();
  }
}

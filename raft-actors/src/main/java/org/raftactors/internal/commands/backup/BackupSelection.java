package org.raftactors.internal.commands.backup;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.raftactors.PartitionId;
import org.raftactors.snapshot.SnapshotStore;

/** Chooses the snapshots of a backup while it is made. One call follows the other. Internal. */
public interface BackupSelection {

  /**
   * The snapshot of a partition.
   *
   * @param partition which
   * @param content its bytes, which the receiver closes
   */
  record Taken(PartitionId partition, SnapshotStore.Content content) {}

  /** {@return the cluster} */
  String clusterId();

  /** {@return the number of partitions that it was created with} */
  int initialPartitions();

  /** {@return true from the moment on at which other partitions than those have been met} */
  boolean isReshaped();

  /**
   * {@return the cluster's format level} From level 5 on, the backup records the level. It must
   * then have a layout, and {@link #next} must fail if the level has risen since the beginning.
   */
  default int level() {
    return 0;
  }

  /**
   * {@return true if all snapshots are of one instant, and no earlier restore or recovery has taken
   * some partitions further back than others}
   */
  default boolean isEven() {
    return false;
  }

  /**
   * Has the next snapshot taken.
   *
   * @return empty once the backup is whole; or a failure that names partition and reason
   */
  CompletionStage<Optional<Taken>> next();

  /**
   * {@return at the end of a reshaped backup, the partitions whose last snapshots count; else
   * empty}
   */
  Optional<BackupLayout> layout();

  /**
   * {@return the partitions of named applications: at the beginning those that are known so far,
   * and at the end those of the layout}
   */
  default List<PartitionId> ofApplications() {
    return List.of();
  }
}

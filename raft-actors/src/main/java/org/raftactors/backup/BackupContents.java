package org.raftactors.backup;

import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.internal.commands.backup.BackupLabel;
import org.raftactors.internal.commands.backup.BackupLayout;
import org.raftactors.internal.core.log.LogPosition;

/**
 * Contents of a backup that was read to its end and found good.
 *
 * @param label of the backup
 * @param parts one for each partition, ascending
 * @param layout their ranges and names; empty if the partitions are those that the cluster was
 *     created with, and the cluster's format level is below 5
 */
public record BackupContents(BackupLabel label, List<Part> parts, Optional<BackupLayout> layout) {

  /**
   * Copies the list.
   *
   * @param label of the backup
   * @param parts one for each partition
   * @param layout their ranges and names
   */
  public BackupContents {
    parts = List.copyOf(parts);
  }

  /**
   * The snapshot of a partition.
   *
   * @param partition which
   * @param position of the last entry that it includes
   * @param sizeBytes of the snapshot
   */
  public record Part(PartitionId partition, LogPosition position, long sizeBytes) {}
}

package org.raftactors.cluster.internal.map.system;

import java.util.Optional;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.internal.support.util.KeySpace;

/**
 * Finds the keys that a partition owns until its log states a range. The answer depends only on
 * facts that never change, so it is the same at every replica and in every replay.
 */
public final class InitialKeys {

  private InitialKeys() {}

  /**
   * Returns the range that a partition was created with.
   *
   * @param partitions the number of partitions that the cluster was created with
   * @return empty if the partition takes every key, or was made by a split, whose seed has a range
   */
  public static Optional<KeyRange> of(int partitions, MappedPartition partition) {
    return partition.part().isPresent()
        ? of(partition.part().get().count(), new PartitionId(partition.part().get().index()))
        : of(partitions, partition.id());
  }

  /** Returns the range of one of the cluster's first partitions, and is empty for all others. */
  public static Optional<KeyRange> of(int partitions, PartitionId partition) {
    if (partition.value() < 1 || partition.value() > partitions) {
      return Optional.empty();
    }
    KeySpace space = new KeySpace(partitions);
    PositionRange range = InitialMap.range(space, partition);
    return Optional.of(new KeyRange(space, range.first(), range.last()));
  }
}

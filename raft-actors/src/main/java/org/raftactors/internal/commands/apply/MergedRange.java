package org.raftactors.internal.commands.apply;

import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.internal.core.reshape.Span;
import org.raftactors.internal.support.util.KeySpace;

/** Computes the key range of a partition that absorbs another. */
final class MergedRange {

  private MergedRange() {}

  /**
   * Finds the range after a merge.
   *
   * @param own null if the survivor has the range that it began with
   * @return null if the survivor's range is unknown, or no neighbour
   */
  static @Nullable Span widened(PartitionId survivor, @Nullable Span own, Span absorbed) {
    Span before = own != null ? own : initial(survivor, new KeySpace(absorbed.keySpace()));
    return before != null && before.adjoins(absorbed) ? before.union(absorbed) : null;
  }

  private static @Nullable Span initial(PartitionId partition, KeySpace space) {
    long id = partition.value();
    if (id < 1 || id > space.partitions()) {
      return null;
    }
    long next = id == space.partitions() ? 0 : space.firstPosition(new PartitionId(id + 1));
    return new Span(space.partitions(), space.firstPosition(partition), next - 1);
  }
}

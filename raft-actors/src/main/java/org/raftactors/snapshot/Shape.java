package org.raftactors.snapshot;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeySpace;
import org.raftactors.PartitionId;
import org.raftactors.core.reshape.Span;

/**
 * The key range of a partition that was split or merged: section 1 of a snapshot's hosted state. It
 * holds the number of initial partitions (int), and the first and last position (longs). Requests
 * go by the generation; the range is for tools that have no map.
 */
final class Shape {

  static final int SECTION = 1;

  private static final int BYTES = 4 + 8 + 8;

  private Shape() {}

  static byte[] write(Span range) {
    return SnapshotFormat.allocate(BYTES)
        .putInt(range.keySpace())
        .putLong(range.first())
        .putLong(range.last())
        .array();
  }

  static Span read(ByteBuffer in) {
    if (in.remaining() != BYTES) {
      throw new IllegalArgumentException("a key range cannot have " + in.remaining() + " bytes");
    }
    return new Span(in.getInt(), in.getLong(), in.getLong());
  }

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

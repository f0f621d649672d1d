package org.raftactors.internal.commands.snapshot;

import java.nio.ByteBuffer;
import org.raftactors.internal.core.reshape.Span;

/**
 * The key range of a partition that was split or merged: section 1 of a snapshot's exactly-once
 * state. It holds the number of initial partitions (int), and the first and last position (longs).
 * Requests go by the generation; the range is for tools that have no map.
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
}

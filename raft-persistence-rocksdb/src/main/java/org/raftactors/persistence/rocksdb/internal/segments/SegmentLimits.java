package org.raftactors.persistence.rocksdb.internal.segments;

import org.raftactors.persistence.rocksdb.internal.files.StoreSettings;

/**
 * The settings that concern the segments.
 *
 * @param smallest the bytes of the first segment, and of the segments of a quiet store
 * @param largest the bytes of the segments of a busy store
 * @param pool the most bytes of freed segments that wait to be reused
 */
public record SegmentLimits(
    long smallest,
    long largest,
    long pool,
    long reclaimAfter,
    long minFreeDisk,
    long deleteBytesPerSecond,
    boolean sync) {

  private static final long SMALLEST = 256 << 10;
  private static final long LARGEST = 32 << 20;

  public static SegmentLimits of(StoreSettings settings) {
    long log = settings.memory().maxWalSize();
    long largest = Math.min(LARGEST, Long.highestOneBit(log / 16));
    return new SegmentLimits(
        Math.min(SMALLEST, largest),
        largest,
        log / 2,
        settings.reclaimAfter(),
        settings.minFreeDisk(),
        settings.deleteBytesPerSecond(),
        settings.sync());
  }

  /** Returns the size of a segment that is meant for about so many bytes. */
  long sizeFor(long bytes) {
    return Math.max(smallest, Math.min(largest, Long.highestOneBit(bytes)));
  }
}

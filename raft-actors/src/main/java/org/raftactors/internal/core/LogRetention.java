package org.raftactors.internal.core;

import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.write.DurableState;

/**
 * The part of the log that is kept behind a snapshot.
 *
 * @param tailEntries entries kept for slow followers, at most
 * @param tailBytes their size, to about a MiB
 * @param followersBytes the most that is kept for a follower that answers and is further behind;
 *     twice the size of the snapshot if that is more, since sending it takes its time
 * @param readersBytes the most that is kept for those who follow the log
 */
public record LogRetention(
    long tailEntries, long tailBytes, long followersBytes, long readersBytes) {

  /** Less than that is sent as log, however small the state is. */
  private static final long LEAST_GAIN_BYTES = 4 << 20;

  /**
   * Tells which part of the log a snapshot lets go.
   *
   * @param base the snapshot
   * @param sizeBytes its size
   * @param oldestRetainedIndex of the oldest snapshot that is kept
   * @param durable the state of the log, which knows how large its parts are
   * @return the indexes
   */
  public SavedSnapshot afterSaving(
      SnapshotBase base, long sizeBytes, long oldestRetainedIndex, DurableState durable) {
    long upToSnapshot = durable.sequence().bytesBefore(base.position().index() + 1);
    long gain = Math.max(2 * sizeBytes, LEAST_GAIN_BYTES);
    return new SavedSnapshot(
        base,
        oldestRetainedIndex,
        Math.max(durable.last().index() - tailEntries + 1, reachingBack(durable, tailBytes)),
        reachingBack(durable, Math.max(followersBytes, 2 * sizeBytes)),
        durable.sequence().indexBefore(upToSnapshot - gain));
  }

  /**
   * The first index that is kept for followers at most.
   *
   * @param durable the state of the log
   * @return the lowest index
   */
  public long readersFrom(DurableState durable) {
    return reachingBack(durable, readersBytes);
  }

  /** Rather a little more than asked for: how large the log is, is known to a pair only. */
  private static long reachingBack(DurableState durable, long bytes) {
    return durable.sequence().indexBefore(durable.writtenBytes() - bytes);
  }
}

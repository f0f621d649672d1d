package org.raftactors.snapshot;

import org.apache.pekko.annotation.InternalApi;
import org.raftactors.SnapshotSettings;
import org.raftactors.core.SavedSnapshot;

/**
 * When the next snapshot is due by what was applied; that it is due by time, its taker knows.
 * Counts nothing itself.
 *
 * @param afterEntries number of entries that are enough
 * @param afterBytes bytes of entries that are enough
 * @param growth minimum size of these entries, as a multiple of the last snapshot's size
 */
@InternalApi
public record SnapshotPolicy(long afterEntries, long afterBytes, double growth) {

  /**
   * The policy of a partition.
   *
   * @param settings of its snapshots
   * @return the policy
   */
  public static SnapshotPolicy of(SnapshotSettings settings) {
    return new SnapshotPolicy(settings.afterEntries(), settings.afterBytes(), settings.growth());
  }

  /**
   * The policy while the disk fills up: the next snapshot is due as soon as it lets some of the log
   * go. One that is larger than what was applied since the last would only take more room.
   *
   * @param retention the part of the log that stays behind any snapshot
   * @return the policy
   */
  public SnapshotPolicy shortOfRoom(SavedSnapshot.Retention retention) {
    return new SnapshotPolicy(
        Math.min(afterEntries, retention.tailEntries()),
        Math.min(afterBytes, retention.tailBytes()),
        Math.max(growth, 1));
  }

  /**
   * Tells whether enough was applied since the last snapshot for the next one.
   *
   * @param entries applied since
   * @param bytes of those entries
   * @param lastSizeBytes the size of the last snapshot, 0 if there is none
   * @return true if the next one is due
   */
  public boolean isDue(long entries, long bytes, long lastSizeBytes) {
    return (entries >= afterEntries || bytes >= afterBytes) && bytes >= growth * lastSizeBytes;
  }
}

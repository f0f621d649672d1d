package org.raftactors.internal.commands.snapshot;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.raftactors.internal.core.LogRetention;
import org.raftactors.internal.support.settings.SnapshotSettings;

/**
 * When the next snapshot is due by what was applied; that it is due by time, its taker knows.
 * Counts nothing itself.
 *
 * @param afterEntries number of entries that are enough
 * @param afterBytes bytes of entries that are enough
 * @param growth minimum size of these entries, as a multiple of the last snapshot's size
 * @param afterApplyNanos time for applying the entries that is enough for a rebuildable state
 */
public record SnapshotPolicy(
    long afterEntries, long afterBytes, double growth, long afterApplyNanos) {

  private static final long AFTER_APPLY_NANOS = Duration.ofSeconds(30).toNanos();

  /** That is 20 s for a gigabyte, so that a large state is not written all the time. */
  private static final long APPLY_NANOS_PER_BYTE = 20;

  private static final Duration TIME_TO_CATCH_UP = Duration.ofMinutes(6);

  /** A policy with the usual bound on the time of a replay. */
  public SnapshotPolicy(long afterEntries, long afterBytes, double growth) {
    this(afterEntries, afterBytes, growth, AFTER_APPLY_NANOS);
  }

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
   * @param retention the part of the log that usually stays behind a snapshot
   * @return the policy
   */
  public SnapshotPolicy shortOfRoom(LogRetention retention) {
    return new SnapshotPolicy(
        Math.min(afterEntries, retention.tailEntries()),
        Math.min(afterBytes, worthFreeing(retention)),
        1,
        Long.MAX_VALUE);
  }

  /**
   * Returns the time until the periodic snapshot. Six minutes remain, or a tenth of the period if
   * that is less, so that a replica that has just started can catch up before it writes its state.
   *
   * @param period the setting {@code snapshot-after-time}
   * @param waited the age of the oldest entry that no snapshot includes, by clocks that may differ
   */
  static Duration restOf(Duration period, Duration waited) {
    Duration rest = waited.isNegative() ? period : period.minus(waited);
    Duration least = Collections.min(List.of(period.dividedBy(10), TIME_TO_CATCH_UP));
    return rest.compareTo(least) < 0 ? least : rest;
  }

  /** Returns the fewest bytes for which a replica that is short of room does any work. */
  public static long worthFreeing(LogRetention retention) {
    return Math.min(retention.tailBytes(), 128 << 10);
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

  /**
   * Tells whether applying the entries since the last snapshot again would take too long. Short
   * commands may do any amount of work, and very many of them fit into the size of a large state.
   *
   * @param applyNanos the time that applying them has taken
   * @param lastSizeBytes the size of the last snapshot, 0 if there is none
   */
  public boolean isReplayLong(long applyNanos, long lastSizeBytes) {
    return applyNanos >= afterApplyNanos
        && applyNanos >= growth * lastSizeBytes * APPLY_NANOS_PER_BYTE;
  }
}

package org.raftactors.internal.commands.post;

import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.raftactors.internal.support.monitoring.LastingProblems.Kind;
import org.raftactors.internal.support.monitoring.LastingProblems.Problem;

/**
 * Forecasts whether the request ids in rows will outgrow a node's disk. It counts the ids of all
 * replicas for each period of five minutes. If the last period's rate lasts, the ids grow until
 * each period of their life has that many. Nothing is durable, so the first period also stands for
 * the ids that were stored before the start. Thread-safe.
 */
public final class IdGrowth {

  /** The size of an id in a snapshot, without its result. */
  private static final long ID_BYTES = 100;

  /** Snapshots and the log multiply data that is overwritten. The manual plans with this factor. */
  private static final long DISK_FACTOR = 13;

  private static final long PERIOD_MILLIS = Duration.ofMinutes(5).toMillis();

  private final LongSupplier monotonicMillis;
  private final LongSupplier wallMillis;

  /** The bytes of the completed periods, in a ring. */
  private final long[] periods;

  private int last;
  private long bytes;
  private long since;
  private long sinceWallMillis;

  /** The age of the oldest stored id; -1 once the periods before the start have been filled in. */
  private long oldestMillis;

  /** A section of ids stays for up to one and a half times their time to live. */
  IdGrowth(long ttlMillis, LongSupplier monotonicMillis, LongSupplier wallMillis) {
    this.monotonicMillis = monotonicMillis;
    this.wallMillis = wallMillis;
    this.periods = new long[(int) Math.max(1, ttlMillis * 3 / 2 / PERIOD_MILLIS)];
    this.since = monotonicMillis.getAsLong();
    this.sinceWallMillis = wallMillis.getAsLong();
  }

  /**
   * Counts an id, unless its replica only catches up with old entries.
   *
   * @param ageMillis of the oldest id in the rows of that replica
   */
  public synchronized void stored(long entryMillis, long resultBytes, long ageMillis) {
    endPeriods();
    if (entryMillis >= sinceWallMillis - PERIOD_MILLIS / 5) {
      bytes += ID_BYTES + resultBytes;
      oldestMillis = oldestMillis < 0 ? -1 : Math.max(oldestMillis, ageMillis);
    }
  }

  private void endPeriods() {
    long ended = (monotonicMillis.getAsLong() - since) / PERIOD_MILLIS;
    if (ended <= 0) {
      return;
    } else if (oldestMillis >= 0 && bytes > 0) {
      last = (int) Math.min(periods.length - 1, Math.max(0, oldestMillis / PERIOD_MILLIS - 1));
      Arrays.fill(periods, 1, last + 1, bytes);
      oldestMillis = -1;
    }
    for (long each = 0; each < Math.min(ended, periods.length + 1); each++) {
      last = (last + 1) % periods.length;
      periods[last] = bytes;
      bytes = 0;
    }
    since += ended * PERIOD_MILLIS;
    sinceWallMillis = wallMillis.getAsLong() - (monotonicMillis.getAsLong() - since);
  }

  /** Returns the problem if the growth that is still to come needs more than the free space. */
  public synchronized Optional<Problem> problem(long freeBytes) {
    endPeriods();
    long needed = DISK_FACTOR * (periods[last] * periods.length - Arrays.stream(periods).sum());
    if (needed <= freeBytes) {
      return Optional.empty();
    }
    String text =
        "stores request ids so fast that they can take another %s MiB of disk within %s min, with"
            + " their copies in snapshots, but only %s MiB are free";
    long minutes = Duration.ofMillis(periods.length * PERIOD_MILLIS).toMinutes();
    return Optional.of(
        Problem.of(
                Kind.IDS_OUTGROW_DISK,
                text.formatted(needed >> 20, minutes, freeBytes >> 20),
                "Enlarge the disk, unless this rate ends soon. If all retries end sooner, you can"
                    + " instead shorten "
                    + IdLifetime.SETTING
                    + " on all nodes.")
            .withFigure("neededBytes", needed));
  }
}

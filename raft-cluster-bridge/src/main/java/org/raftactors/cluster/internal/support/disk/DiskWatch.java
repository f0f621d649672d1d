package org.raftactors.cluster.internal.support.disk;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.support.settings.BalanceSettings;
import org.raftactors.internal.support.util.BackOff;

/**
 * Decides whether the disk of this node is much slower than the disks of the other nodes. It only
 * looks at writes that happen anyway. The polls of leader balancing bring the samples of the other
 * nodes, and {@link OwnDisk} makes the result a part of its verdict. The node keeps the result
 * itself, so the result outlasts a change of the node that plans. The class is pure, and times are
 * monotonic nanoseconds from 0.
 *
 * <p>A sample is the mean duration of the syncs in about 5 s. It is slow if the syncs took at least
 * {@code slow-disk-sync-time}, and {@code slow-disk-ratio} times as long as on more than half of
 * the other nodes. So nothing happens if all disks are slow. The disk counts as slow after three
 * slow samples in a row, which outweighs the preferred zone. It has recovered when its samples have
 * stayed below half of either limit for one {@code cool-down}, and each relapse doubles that time.
 * An idle node keeps its verdict until it has writes again, and a restart clears the verdict.
 */
public final class DiskWatch {

  /** The totals of a store at one time. */
  public record Reading(long syncs, long syncNanos, long bytes, long at) {}

  /**
   * The writes of a node's store during some seconds.
   *
   * @param syncMicros the mean duration of a write with its sync
   */
  public record DiskSample(long syncMicros, long bytesPerSecond) {}

  /**
   * The measurement because of which a node gives its leaderships away.
   *
   * @param syncMicros the mean duration of the node's syncs when they were last too slow
   * @param peerSyncMicros the typical duration on the other nodes at that time
   * @param recovering true if the latest syncs were fast enough again
   * @param recoveryMillis the time for which the syncs must stay fast enough
   */
  public record SlowDisk(
      long syncMicros, long peerSyncMicros, boolean recovering, long recoveryMillis) {}

  /** A sample covers at least this time, which is just below the default interval of polls. */
  private static final long SAMPLE_TIME = Duration.ofSeconds(4).toNanos();

  /** A sample covers at least so many syncs. */
  private static final int SAMPLE_SYNCS = 3;

  /** The age up to which other nodes compare themselves with a sample. */
  private static final long SAMPLE_LIFE = Duration.ofMinutes(1).toNanos();

  /** The number of samples in a row that change the verdict. A single stall spoils only one. */
  private static final int IN_A_ROW = 3;

  /** Below this rate in bytes per second, the amount of data does not explain a longer sync. */
  private static final long LIGHT_LOAD = 1 << 20;

  /** The longest time that a recovery must last, in cool-downs. */
  private static final int LONGEST_RECOVERY = 64;

  private final BalanceSettings settings;
  private final long longestRecovery;
  private BackOff recovery;
  private @Nullable Reading start;
  private @Nullable DiskSample sample;
  private List<DiskSample> lastOthers = List.of();
  private @Nullable SlowDisk verdict;
  private int streak;
  private long streakBeganAt;
  private long recoveredAt;

  /** Begins without samples. */
  public DiskWatch(BalanceSettings settings) {
    this.settings = settings;
    this.longestRecovery = LONGEST_RECOVERY * settings.coolDown().toNanos();
    this.recovery = BackOff.of(settings.coolDown().toNanos(), longestRecovery);
  }

  /** Takes the present totals of the store, and the recent samples of the other nodes. */
  public void observe(Reading now, List<DiskSample> others) {
    lastOthers = others.isEmpty() ? lastOthers : others;
    Reading first = start;
    if (first == null) {
      start = now;
      return;
    }
    long syncs = now.syncs() - first.syncs();
    long elapsed = now.at() - first.at();
    if (elapsed < SAMPLE_TIME || syncs < SAMPLE_SYNCS) {
      return;
    }
    DiskSample own =
        new DiskSample(
            (now.syncNanos() - first.syncNanos()) / syncs / 1_000,
            Math.round((now.bytes() - first.bytes()) * 1e9 / elapsed));
    start = now;
    sample = own;
    if (verdict != null) {
      lookForRecovery(verdict, own, now.at());
    } else if (settings.slowDiskRatio() > 0) {
      lookForSlowness(own, others, now.at());
    }
  }

  private void lookForSlowness(DiskSample own, List<DiskSample> others, long now) {
    streak = isSlower(own, others, 1) ? streak + 1 : 0;
    if (streak == IN_A_ROW) {
      streak = 0;
      if (now - recoveredAt >= longestRecovery) {
        recovery = recovery.reset();
      }
      verdict = slow(own);
    }
  }

  /** A disk that is slow only while its node leads would flap, so each recovery takes longer. */
  private void lookForRecovery(SlowDisk before, DiskSample own, long now) {
    if (isSlower(own, lastOthers, 0.5)) {
      streak = 0;
      verdict = slow(own);
      return;
    }
    if (streak++ == 0) {
      streakBeganAt = now;
    }
    if (streak >= IN_A_ROW && now - streakBeganAt >= recovery.pause()) {
      streak = 0;
      verdict = null;
      recoveredAt = now;
      recovery = recovery.doubled();
    } else {
      verdict =
          new SlowDisk(before.syncMicros(), before.peerSyncMicros(), true, before.recoveryMillis());
    }
  }

  private SlowDisk slow(DiskSample own) {
    long[] others = lastOthers.stream().mapToLong(DiskSample::syncMicros).sorted().toArray();
    return new SlowDisk(
        own.syncMicros(), others[others.length / 2], false, recovery.duration().toMillis());
  }

  /**
   * Tells whether a sample is slower than more than half of the other samples. A node that writes
   * twice as many bytes as another node may take twice as long.
   *
   * @param part the part of the configured limits that applies
   */
  private boolean isSlower(DiskSample own, List<DiskSample> others, double part) {
    double ratio = settings.slowDiskRatio() * part;
    long faster =
        others.stream()
            .filter(other -> own.syncMicros() >= ratio * other.syncMicros() * busier(own, other))
            .count();
    return own.syncMicros() * 1e3 >= settings.slowDiskSyncTime().toNanos() * part
        && 2 * faster > others.size();
  }

  private static double busier(DiskSample own, DiskSample other) {
    return Math.max(
        1, (double) own.bytesPerSecond() / Math.max(LIGHT_LOAD, other.bytesPerSecond()));
  }

  /** Returns the latest sample, unless it is too old to compare with. */
  public Optional<DiskSample> sample(long now) {
    return start != null && now - start.at() < SAMPLE_LIFE
        ? Optional.ofNullable(sample)
        : Optional.empty();
  }

  /** Returns the measurement while the disk counts as slow. Without writes, it never changes. */
  public Optional<SlowDisk> verdict() {
    return Optional.ofNullable(verdict);
  }
}

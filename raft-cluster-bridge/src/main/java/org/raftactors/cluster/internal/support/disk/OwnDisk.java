package org.raftactors.cluster.internal.support.disk;

import java.time.Duration;
import org.raftactors.persistence.rocksdb.StorePressure;
import org.raftactors.persistence.rocksdb.internal.RocksDbCounters;

/**
 * Judges the disk of this node by the figures of its store, and asks for a write when those figures
 * are too old. It does no I/O, and nothing of it is durable. Times are monotonic nanoseconds. It is
 * not thread-safe.
 */
public final class OwnDisk {

  /**
   * The figures of the store at one time.
   *
   * @param slowerThanPeers true if {@link DiskWatch} finds the other disks much faster
   */
  public record Reading(
      RocksDbCounters counters, StorePressure pressure, boolean open, boolean slowerThanPeers) {}

  /** Two voters store a vote in turn, and each may first have to wait for an earlier write. */
  private static final int SYNCS_PER_ELECTION = 4;

  /** A sample covers at least this time, and at least {@link #SAMPLE_SYNCS} syncs. */
  private static final long SAMPLE_TIME = Duration.ofSeconds(2).toNanos();

  private static final int SAMPLE_SYNCS = 4;

  /** The longest time for which a disk that seems well goes without a write. */
  private static final long LONGEST_IDLE = Duration.ofMinutes(1).toNanos();

  private final long slowSyncNanos;
  private final long hangingNanos;
  private RocksDbCounters last;
  private RocksDbCounters sampled;
  private long sampledAt;
  private long sampleMeanNanos;
  private long wroteAt;
  private long queueMovedAt;
  private boolean latestWriteFailed;
  private boolean needsWrite;

  /** Begins with the figures of a store that has just opened. */
  public OwnDisk(long electionTimeoutNanos, RocksDbCounters first, long now) {
    this.slowSyncNanos =
        Math.max(electionTimeoutNanos / SYNCS_PER_ELECTION, DiskVerdict.SLUGGISH_SYNC.toNanos());
    this.hangingNanos = Math.max(electionTimeoutNanos, DiskVerdict.HANGING_WRITE.toNanos());
    this.last = first;
    this.sampled = first;
    this.sampledAt = now;
    this.wroteAt = now;
    this.queueMovedAt = now;
  }

  /** Takes the present figures, and returns the verdict. */
  public DiskVerdict judge(Reading reading, long now) {
    follow(reading.counters(), now);
    DiskVerdict verdict = verdict(reading, now);
    latestWriteFailed &= verdict != DiskVerdict.FULL; // the lack of room explains the failure
    boolean mayHaveRecovered = verdict.isSlow() || verdict == DiskVerdict.FAILED;
    needsWrite =
        reading.open()
            && (verdict.stores() || mayHaveRecovered)
            && now - wroteAt >= (mayHaveRecovered ? SAMPLE_TIME : LONGEST_IDLE);
    return verdict;
  }

  /** Tells whether the disk has been idle for so long that only a write can show how it is. */
  public boolean needsWrite() {
    return needsWrite;
  }

  private void follow(RocksDbCounters counters, long now) {
    boolean wrote = counters.batches() > last.batches();
    boolean failed = counters.failedBatches() > last.failedBatches();
    if (wrote || failed) {
      wroteAt = now;
      latestWriteFailed = failed; // a store may open again and again, and fail each write
    }
    boolean waits = last.queuedBytes() > 0 && counters.queuedBytes() >= last.queuedBytes();
    if (!waits || wrote || failed || counters.refusedWrites() > last.refusedWrites()) {
      queueMovedAt = now;
    }
    long syncs = counters.batches() - sampled.batches();
    if (syncs >= SAMPLE_SYNCS && now - sampledAt >= SAMPLE_TIME) {
      sampleMeanNanos = (counters.writeNanos() - sampled.writeNanos()) / syncs;
      sampled = counters;
      sampledAt = now;
    }
    last = counters;
  }

  private DiskVerdict verdict(Reading reading, long now) {
    // The writer can also hang between two writes, while it asks the disk for its free space.
    long inFlight = Math.max(last.currentWriteNanos(), now - queueMovedAt);
    if (reading.open() && inFlight >= hangingNanos) {
      return DiskVerdict.HANGING;
    } else if (reading.pressure().compareTo(StorePressure.LOW) > 0) {
      return DiskVerdict.FULL;
    } else if (!reading.open() || latestWriteFailed) {
      return DiskVerdict.FAILED;
    }
    // Thousands of fast syncs would hide the first slow syncs in the store's mean.
    long mean = last.writeTimes().recentMeanNanos();
    long usual = Math.max(mean, sampleMeanNanos);
    // No partition should come to depend on a disk that may have begun to hang.
    boolean mayHang = inFlight >= Math.max(DiskVerdict.HANGING_WRITE.toNanos(), 2 * usual);
    boolean isSlow = usual >= slowSyncNanos || mayHang;
    if (reading.pressure() == StorePressure.LOW) {
      return isSlow ? DiskVerdict.LOW_AND_SLOW : DiskVerdict.LOW;
    } else if (isSlow) {
      return DiskVerdict.SLOW;
    }
    return reading.slowerThanPeers() || mean >= DiskVerdict.SLUGGISH_SYNC.toNanos()
        ? DiskVerdict.SLUGGISH
        : DiskVerdict.GOOD;
  }
}

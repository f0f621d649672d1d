package org.raftactors.cluster.internal.support.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.persistence.rocksdb.StorePressure;
import org.raftactors.persistence.rocksdb.internal.RocksDbCounters;
import org.raftactors.persistence.rocksdb.internal.WriteTimes;

class OwnDiskTest {

  private static final long MILLI = 1_000_000;

  private long now;
  private long batches;
  private long writeNanos;
  private long inFlight;
  private long failures;
  private long queued;
  private long mean;
  private StorePressure pressure = StorePressure.NONE;
  private boolean open = true;
  private OwnDisk disk = new OwnDisk(1_000 * MILLI, counters(), 0);

  private RocksDbCounters counters() {
    WriteTimes times = new WriteTimes(List.of(), 0, mean, mean);
    return new RocksDbCounters(
        batches, 0, 0, 0, 0, writeNanos, 0, inFlight, failures, 0, 0, 0, 0, 0, queued, times, 0, 0);
  }

  private DiskVerdict after(long millis) {
    now += millis * MILLI;
    return disk.judge(new OwnDisk.Reading(counters(), pressure, open, false), now);
  }

  private void sync(int times, long millis) {
    batches += times;
    writeNanos += times * millis * MILLI;
  }

  @Test
  void writeInFlight_counts_beforeItEnds() {
    inFlight = 900 * MILLI;
    assertThat(after(900)).isEqualTo(DiskVerdict.GOOD);
    inFlight = 1_000 * MILLI;
    assertThat(after(100)).isEqualTo(DiskVerdict.HANGING);
  }

  @Test
  void longWrite_hangsOnlyAfterTheElectionTimeout() {
    disk = new OwnDisk(10_000 * MILLI, counters(), 0);
    inFlight = 1_500 * MILLI;
    assertThat(after(1_500)).isEqualTo(DiskVerdict.SLOW);
    mean = 1_500 * MILLI;
    assertThat(after(0)).isEqualTo(DiskVerdict.SLUGGISH);
    inFlight = 10_000 * MILLI;
    assertThat(after(8_500)).isEqualTo(DiskVerdict.HANGING);
  }

  @Test
  void queue_countsAsHanging_whileItStandsStill() {
    queued = 100;
    assertThat(after(5_000)).isEqualTo(DiskVerdict.GOOD);
    assertThat(after(1_000)).isEqualTo(DiskVerdict.HANGING);
    sync(1, 1);
    assertThat(after(1_000)).isEqualTo(DiskVerdict.GOOD);
  }

  @Test
  void slowDisk_staysSlow_untilWritesShowOtherwise() {
    sync(10_000, 1);
    assertThat(after(10_000)).isEqualTo(DiskVerdict.GOOD);
    sync(5, 400);
    assertThat(after(2_000)).isEqualTo(DiskVerdict.SLOW);
    assertThat(after(30_000)).isEqualTo(DiskVerdict.SLOW);
    assertThat(disk.needsWrite()).isTrue();
    sync(4, 1);
    assertThat(after(500)).isEqualTo(DiskVerdict.GOOD);
  }

  @Test
  void reopenedStore_countsAsFailed_untilAWriteSucceeds() {
    failures++;
    open = false;
    assertThat(after(500)).isEqualTo(DiskVerdict.FAILED);
    open = true;
    assertThat(after(2_000)).isEqualTo(DiskVerdict.FAILED);
    assertThat(disk.needsWrite()).isTrue();
    sync(1, 1);
    assertThat(after(500)).isEqualTo(DiskVerdict.GOOD);
  }

  @Test
  void idleDisk_isTriedOnceAMinute() {
    after(59_000);
    assertThat(disk.needsWrite()).isFalse();
    after(1_000);
    assertThat(disk.needsWrite()).isTrue();
  }

  @Test
  void lackOfRoom_outweighsSpeed() {
    mean = 100 * MILLI;
    assertThat(after(1)).isEqualTo(DiskVerdict.SLUGGISH);
    pressure = StorePressure.LOW;
    assertThat(after(1)).isEqualTo(DiskVerdict.LOW);
    mean = 250 * MILLI;
    assertThat(after(1)).isEqualTo(DiskVerdict.LOW_AND_SLOW);
    pressure = StorePressure.FULL;
    open = false;
    assertThat(after(1)).isEqualTo(DiskVerdict.FULL);
  }

  @Test
  void verdictOfALaterRelease_tellsOfNoTrouble() {
    assertThat(new NodeCondition("WORN", false).verdict()).isEqualTo(DiskVerdict.GOOD);
  }
}

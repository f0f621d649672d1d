package org.raftactors.persistence.rocksdb.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WriteTimerTest {

  private static final long WINDOW = WriteTimer.WINDOW_NANOS;

  @Test
  void slowWrite_leavesTheRecentFiguresAndStaysInItsBucket() {
    WriteTimer timer = new WriteTimer();
    timer.record(9_000_000, -1);
    timer.record(1_000_000, 1);
    assertThat(timer.snapshot(2).recentMeanNanos()).isEqualTo(5_000_000);
    assertThat(timer.snapshot(2).recentMaxNanos()).isEqualTo(9_000_000);

    timer.record(1_000_000, WINDOW);
    assertThat(timer.snapshot(WINDOW).recentMaxNanos()).isEqualTo(1_000_000);

    WriteTimes later = timer.snapshot(3 * WINDOW);
    assertThat(later.recentWrites()).isZero();
    assertThat(later.buckets())
        .contains(
            new WriteTimes.Bucket(1_000_000, 2, 2_000_000),
            new WriteTimes.Bucket(10_000_000, 1, 9_000_000));
  }
}

package org.raftactors.internal.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Snapshots that a leader sends to one follower, one after the other. */
class SnapshotRetryTest {

  private static final long FIRST_WAIT = 10;
  private static final long LONGEST_WAIT = 30;

  private final Progress progress = new Progress(11, 0, 2, 100);

  private void fail(long now) {
    progress.snapshotEnded(now, FIRST_WAIT, LONGEST_WAIT);
  }

  @Test
  void snapshot_isSentOnceAtATime_ifNeeded() {
    assertThat(progress.startSnapshot(1)).isFalse();
    progress.snapshotNeeded(20);
    assertThat(progress.startSnapshot(1)).isTrue();
    assertThat(progress.startSnapshot(1)).isFalse();
    assertThat(progress).hasToString("SNAPSHOT match=0 next=11 inflightBytes=0 sending a snapshot");
  }

  @Test
  void failedSnapshot_isRetried_afterAWaitThatDoublesUpToALimit() {
    progress.snapshotNeeded(20);
    long now = 100;
    for (long wait : new long[] {10, 20, 30, 30}) {
      assertThat(progress.startSnapshot(now)).isTrue();
      fail(now);
      assertThat(progress.startSnapshot(now + wait - 1)).isFalse();
      now += wait;
    }
  }

  @Test
  void nextSnapshot_startsAtOnce_whenTheFollowerHasCaughtUp() {
    progress.snapshotNeeded(20);
    progress.startSnapshot(100);
    fail(100);
    progress.accepted(20, 101);
    progress.snapshotNeeded(40);
    assertThat(progress.startSnapshot(101)).isTrue();
  }
}

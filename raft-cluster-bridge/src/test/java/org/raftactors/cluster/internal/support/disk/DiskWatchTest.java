package org.raftactors.cluster.internal.support.disk;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.support.disk.DiskWatch.DiskSample;
import org.raftactors.cluster.internal.support.disk.DiskWatch.Reading;
import org.raftactors.cluster.internal.support.settings.BalanceSettings;

class DiskWatchTest {
  private static final long SECOND = 1_000_000_000L;
  private static final long MIB = 1 << 20;

  private DiskWatch watch = new DiskWatch(BalanceSettings.read(ConfigFactory.defaultReference()));
  private Reading totals = new Reading(0, 0, 0, 0);
  private long bytesPerSecond = 1_000;
  private long otherBytesPerSecond = 100;
  private int syncsPerPoll = 20;

  /** Polls every 5 s while syncs take so many milliseconds, and tells whether the disk is slow. */
  private boolean run(int seconds, double ownMillis, long... otherMillis) {
    List<DiskSample> others =
        LongStream.of(otherMillis)
            .mapToObj(each -> new DiskSample(each * 1_000, otherBytesPerSecond))
            .toList();
    watch.observe(totals, others);
    for (int passed = 0; passed < seconds; passed += 5) {
      totals =
          new Reading(
              totals.syncs() + syncsPerPoll,
              totals.syncNanos() + (long) (syncsPerPoll * ownMillis * 1e6),
              totals.bytes() + 5 * bytesPerSecond,
              totals.at() + 5 * SECOND);
      watch.observe(totals, others);
    }
    return watch.verdict().isPresent();
  }

  @Test
  void disk_isSlowAfterThreeSamplesAndRecoversAfterACoolDown() {
    assertThat(run(10, 50, 2, 3)).isFalse();
    assertThat(run(5, 50, 2, 3)).isTrue();
    assertThat(run(60, 3, 2, 3)).isTrue();
    assertThat(run(5, 3, 2, 3)).isFalse();
  }

  @Test
  void stalls_thatDoNotLastChangeNothing() {
    for (int i = 0; i < 50; i++) {
      assertThat(run(10, 500, 2, 3)).isFalse();
      assertThat(run(5, 2, 2, 3)).isFalse();
    }
  }

  @Test
  void disk_isNotSlowIfTimesAreTinyOrHalfOfTheOthersAreSlowTooOrNoOtherIsKnown() {
    assertThat(run(600, 15, 0, 0)).isFalse();
    assertThat(run(600, 200, 150, 180)).isFalse();
    assertThat(run(600, 200, 2, 180)).isFalse();
    assertThat(run(600, 200)).isFalse();
  }

  @Test
  void busierNode_mayTakeLongerInProportion() {
    bytesPerSecond = 100 * MIB;
    otherBytesPerSecond = 10 * MIB;
    assertThat(run(600, 50, 5, 5)).isFalse();
    assertThat(run(15, 250, 5, 5)).isTrue();
  }

  @Test
  void diskNearTheLimit_keepsItsVerdict() {
    assertThat(run(600, 30, 10, 10)).isFalse();
    assertThat(run(15, 45, 10, 10)).isTrue();
    assertThat(run(600, 30, 10, 10)).isTrue();
  }

  @Test
  void silence_isNoRecovery() {
    run(15, 50, 2, 3);
    assertThat(run(600, 50)).isTrue();
    syncsPerPoll = 0;
    assertThat(run(600, 0, 2, 3)).isTrue();
    assertThat(watch.sample(totals.at())).isEmpty();
  }

  @Test
  void diskThatIsSlowOnlyWhileItsNodeLeads_getsLeadersLessAndLess() {
    int relapses = 0;
    boolean slow = false;
    for (int second = 0; second < 4 * 3_600; second += 5) {
      boolean before = slow;
      slow = run(5, slow ? 3 : 50, 2, 3);
      relapses += slow && !before ? 1 : 0;
    }
    assertThat(relapses).isBetween(2, 10);
  }

  @Test
  void ratioOff_findsNoSlowDisk() {
    watch =
        new DiskWatch(
            BalanceSettings.read(
                ConfigFactory.parseString("raft-actors.leader-balancing.slow-disk-ratio = off")
                    .withFallback(ConfigFactory.defaultReference())));
    assertThat(run(600, 500, 1, 1)).isFalse();
  }
}

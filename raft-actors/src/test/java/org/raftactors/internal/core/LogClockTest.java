package org.raftactors.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.once.ExactlyOnceTable;

/** The time of a log, at its leader r1, among clocks of which one is wrong. */
class LogClockTest {

  private static final long SECOND = 1_000;
  private static final long HOUR = 3_600 * SECOND;
  private static final long YEAR = 365 * 24 * HOUR;

  /** The right time when the monotonic one is zero. */
  private static final long ZERO = 1_797_000_000_000L;

  /** A cluster whose clocks are off by so much; the right time passes by itself. */
  private static final class Cluster {
    final Configuration voters;
    final long[] wrong;
    final LogClock clock;
    long now;

    Cluster(long lastTimestamp, long... wrong) {
      this.voters =
          Configuration.ofVoters(
              LongStream.rangeClosed(1, wrong.length).mapToObj(ReplicaId::new).toList());
      this.wrong = wrong;
      this.clock = new LogClock(new ReplicaId(1), lastTimestamp, 0);
    }

    long rightTime() {
      return ZERO + now;
    }

    /** Time passes, all clocks are told, and an entry is appended. */
    long after(long millis) {
      now += millis;
      long nanos = TimeUnit.MILLISECONDS.toNanos(now);
      for (int i = 1; i < wrong.length; i++) {
        clock.heard(new ReplicaId(i + 1L), rightTime() + wrong[i], false, nanos);
      }
      clock.read(nanos, rightTime() + wrong[0]);
      return clock.advance(voters, nanos);
    }

    boolean mayLeap() {
      long nanos = TimeUnit.MILLISECONDS.toNanos(now);
      var unused = clock.advance(voters, nanos);
      return clock.mayLeap(voters, nanos);
    }
  }

  @Test
  void leader_stampsWithItsOwnClock_whileThatIsRight() {
    Cluster cluster = new Cluster(ZERO - HOUR, 300, 0, -200);
    for (long step : new long[] {1, 50, 3, HOUR, 2, 1, 1}) {
      assertThat(cluster.after(step)).isEqualTo(cluster.rightTime() + 300);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void logTime_followsAMessageAndReturnsToTheClocks(int voters) {
    Cluster cluster = new Cluster(ZERO, new long[voters]);
    cluster.clock.received(ZERO + 500);
    cluster.clock.received(ZERO + 100);
    assertThat(cluster.after(10)).isEqualTo(ZERO + 500);
    assertThat(cluster.after(100)).isEqualTo(ZERO + 590);
    assertThat(cluster.after(5 * SECOND)).isEqualTo(cluster.rightTime());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void logTime_staysTwoSecondsAhead_whileMessagesAreADayAhead(int voters) {
    Cluster cluster = new Cluster(ZERO, new long[voters]);
    for (int message = 0; message < 100; message++) {
      cluster.clock.received(ZERO + 24 * HOUR);
      assertThat(cluster.after(10)).isEqualTo(cluster.rightTime() + 2 * SECOND);
    }
    assertThat(cluster.after(21 * SECOND)).isEqualTo(cluster.rightTime());
  }

  @Test
  void message_addsNothingToTheLeadOfTheLeadersClock() {
    Cluster cluster = new Cluster(ZERO, YEAR, 0, 0);
    cluster.clock.received(ZERO + YEAR);
    assertThat(cluster.after(10)).isEqualTo(cluster.rightTime() + 2 * SECOND);
  }

  @Test
  void message_confirmsNoLeapOfTheOnlyClock() {
    Cluster cluster = new Cluster(ZERO, 0);
    cluster.after(10);
    cluster.wrong[0] = YEAR;
    cluster.clock.received(ZERO + YEAR);
    assertThat(cluster.after(10)).isEqualTo(cluster.rightTime());
  }

  @Test
  void logTime_movesByASecond_whenAClockLeapsForOneCommand() {
    Cluster cluster = new Cluster(ZERO, 0, 0, 0);
    cluster.after(10);
    cluster.wrong[0] = 10 * YEAR;
    assertThat(cluster.after(10)).isEqualTo(cluster.rightTime() + SECOND);
    cluster.wrong[0] = 0;
    assertThat(cluster.after(20 * SECOND)).isEqualTo(cluster.rightTime());
  }

  @Test
  void logTime_ignoresANewLeaderWithAClockTenYearsAhead() {
    assertThat(new Cluster(0, 10 * YEAR, 0, 0).after(1)).isEqualTo(ZERO + 1 + SECOND);
    assertThat(new Cluster(ZERO, 10 * YEAR, 0).after(1)).isEqualTo(ZERO + 1 + SECOND);
  }

  @Test
  void logTime_continues_whenAClockIsSetBack() {
    Cluster cluster = new Cluster(ZERO, -10 * YEAR, 0, 0);
    long before = cluster.after(1);
    assertThat(cluster.after(HOUR) - before).isBetween(HOUR - 2 * SECOND, HOUR);
    Cluster ofTwo = new Cluster(ZERO, 0, -10 * YEAR);
    before = ofTwo.after(1);
    assertThat(ofTwo.after(HOUR) - before)
        .as("none of two is known to be right")
        .isEqualTo(HOUR * 9 / 10);
  }

  @Test
  void logTime_followsTheClocksAtOnce_afterAFullOutage() {
    assertThat(new Cluster(ZERO - YEAR, 0, 0, 0).after(5)).isEqualTo(ZERO + 5);
    assertThat(new Cluster(ZERO - YEAR, 0).after(5)).as("one voter").isEqualTo(ZERO + 5);
  }

  @Test
  void logTime_passesMoreSlowly_untilItsClocksHaveCaughtUp() {
    Cluster cluster = new Cluster(ZERO + HOUR, 0, 0, 0);
    long last = ZERO + HOUR;
    for (int minute = 0; minute < 9 * 60; minute++) {
      long next = cluster.after(60 * SECOND);
      assertThat(next - last).isEqualTo(54 * SECOND);
      last = next;
    }
    assertThat(cluster.after(HOUR)).isEqualTo(cluster.rightTime());
  }

  @Test
  void logTime_continues_withManyEntriesInAMillisecond() {
    Cluster cluster = new Cluster(ZERO + HOUR, 0, 0, 0);
    cluster.after(0);
    long last = 0;
    for (int i = 1; i <= 10_000; i++) {
      last = cluster.clock.advance(cluster.voters, 100_000L * i);
    }
    assertThat(last).isEqualTo(ZERO + HOUR + 900);
  }

  @Test
  void logTime_mayLeap_whileAMajorityLeavesOutALeap() {
    Cluster cluster = new Cluster(ZERO, 0, 0, 0);
    cluster.after(0);
    cluster.clock.heard(new ReplicaId(2), ZERO, true, 0);
    assertThat(cluster.mayLeap()).isFalse();

    cluster.clock.heard(new ReplicaId(3), ZERO, true, 0);
    assertThat(cluster.mayLeap()).isTrue();

    cluster.now += 65 * SECOND;
    assertThat(cluster.mayLeap()).as("after both have fallen silent").isFalse();
  }

  @Test
  void logTime_mayLeap_untilTheFollowersHaveAnsweredWellAfterTheLeadersLeap() {
    Cluster cluster = new Cluster(ZERO, 0, 0, 0);
    cluster.after(0);
    cluster.clock.leavesOut(HOUR, 0);
    assertThat(cluster.mayLeap()).isTrue();

    cluster.after(10);
    assertThat(cluster.mayLeap()).as("after answers that may be old").isTrue();

    cluster.after(SECOND);
    assertThat(cluster.mayLeap()).isFalse();
  }

  @Test
  void logTime_mayLeap_whileANewLeaderKnowsEarlierClocksOnlyFromVotes() {
    Cluster cluster = new Cluster(ZERO - HOUR, 0, -HOUR, -HOUR);
    cluster.clock.read(0, ZERO);
    cluster.clock.heard(new ReplicaId(2), ZERO - HOUR, null, 0);
    assertThat(cluster.mayLeap()).isTrue();

    cluster.after(10);
    assertThat(cluster.mayLeap()).isFalse();
  }

  @Test
  void logTime_followsTheOnlyClockAtOnce_whenItLeapsByAWeek() {
    Cluster cluster = new Cluster(ZERO, 0);
    cluster.after(1);
    cluster.wrong[0] = 7 * 24 * HOUR;
    assertThat(cluster.after(1)).isEqualTo(cluster.rightTime() + 7 * 24 * HOUR);
    assertThat(cluster.mayLeap()).isFalse();
  }

  @Test
  void logTime_staysRight_whileTheOnlyClockIsAheadByMoreThanAWeek() {
    Cluster cluster = new Cluster(ZERO, 0);
    cluster.after(1);
    cluster.wrong[0] = 7 * 24 * HOUR + 1;
    while (cluster.now < HOUR) {
      assertThat(cluster.after(SECOND)).isEqualTo(cluster.rightTime());
      assertThat(cluster.mayLeap()).isTrue();
    }

    cluster.wrong[0] = 0;

    assertThat(cluster.after(1)).isEqualTo(cluster.rightTime());
    assertThat(cluster.mayLeap()).isFalse();
  }

  @Test
  void leapOfTheOnlyClock_agesRequestIdsByOneStep_howeverFarItGoes() {
    for (long leap : new long[] {5 * SECOND, HOUR, 30 * HOUR, 10 * YEAR}) {
      Cluster cluster = new Cluster(ZERO, 0);
      long last = cluster.after(0);
      cluster.wrong[0] = leap;
      long age = 0;
      while (cluster.now < 600 * SECOND) {
        long next = cluster.after(5);
        age += Math.min(next - last, ExactlyOnceTable.MAX_STEP_MILLIS);
        last = next;
      }
      assertThat(age).as("leap of %d ms", leap).isBetween(590 * SECOND, 610 * SECOND);
      assertThat(last - cluster.rightTime()).isEqualTo(leap < YEAR ? leap : 0);
    }
  }

  @Test
  void report_namesTheWrongClockAndTheLeadOfTheLog() {
    Cluster cluster = new Cluster(ZERO + 10 * YEAR, 0, 0, -HOUR);
    cluster.after(0);
    assertThat(cluster.clock.report(cluster.voters, 0))
        .isEqualTo(new ClockReport(ZERO + 10 * YEAR, 10 * YEAR, new ReplicaId(3), -HOUR));
  }

  @Test
  void report_hasTheTimeOfTheNextEntry_whileTheLeaderIsIdle() {
    Cluster cluster = new Cluster(ZERO + HOUR, 0, 0, 0);
    cluster.after(0);
    long later = TimeUnit.HOURS.toNanos(2);

    ClockReport idle = cluster.clock.report(cluster.voters, later);

    assertThat(idle.logAheadMillis()).isEqualTo(HOUR - 2 * HOUR / 10);
    assertThat(idle.logMillis()).isEqualTo(cluster.clock.advance(cluster.voters, later));
  }

  @Test
  void logTime_neverFallsBelowThatOfAnEarlierEntry() {
    Cluster cluster = new Cluster(0, 0, 0, 0);
    List<Long> seen = List.of(ZERO + HOUR, ZERO, ZERO + HOUR - 1);
    seen.forEach(timestamp -> cluster.clock.saw(timestamp, 0));
    assertThat(cluster.after(0)).isEqualTo(ZERO + HOUR);
  }
}

package org.raftactors.internal.actor.shared;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.ClockReport;

class ClockAlarmsTest {

  private static final ClockReport WRONG = new ClockReport(0, 0, new ReplicaId(2), -3_600_000);
  private static final ClockReport AHEAD = new ClockReport(0, 3_600_000, null, 0);
  private static final ClockReport FINE = new ClockReport(0, 900, new ReplicaId(2), 59_000);

  private final ClockAlarms alarms = new ClockAlarms();

  /** Many partitions look, each second. */
  private long after(long fromSecond, long toSecond, ClockReport report) {
    for (long second = fromSecond; second <= toSecond; second++) {
      for (int partition = 1; partition <= 5; partition++) {
        String label = "p" + partition;
        alarms.look(() -> label, report, TimeUnit.SECONDS.toNanos(second));
      }
    }
    return alarms.differences();
  }

  @Test
  void lastingClockError_isLoggedOnceAndAgainAfterAnHour() {
    assertThat(after(0, 74, WRONG)).as("it may have been set right").isZero();
    assertThat(after(75, 3_000, WRONG)).isEqualTo(1);
    assertThat(after(3_001, 4_000, WRONG)).isEqualTo(2);
    assertThat(after(4_001, 4_020, AHEAD)).as("another trouble").isEqualTo(3);
  }

  @Test
  void briefOrSmallClockError_isNotLogged() {
    assertThat(after(0, 100, FINE)).isZero();
    for (int i = 0; i < 10; i++) {
      after(1_000L * i, 1_000L * i + 5, WRONG);
    }
    assertThat(alarms.differences()).isZero();
  }
}

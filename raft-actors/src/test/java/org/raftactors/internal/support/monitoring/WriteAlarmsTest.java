package org.raftactors.internal.support.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.internal.support.monitoring.WriteAlarms.Failures;

class WriteAlarmsTest {
  private long minutes;
  private final List<String> lines = new ArrayList<>();
  private final WriteAlarms alarms =
      new WriteAlarms(
          () -> Duration.ofMinutes(minutes).toNanos(),
          new ThrottledLog(() -> 0, (level, text, cause) -> lines.add(text)));

  @Test
  void exceptionsOfOneClass_areLoggedOnceForEachPlace() {
    for (int partition = 1; partition <= 3; partition++) {
      alarms.commandFailed(
          new PartitionId(partition),
          "Pay",
          Optional.empty(),
          "",
          new IllegalArgumentException("one bug"));
      alarms.commandFailed(
          new PartitionId(partition),
          "Pay",
          Optional.empty(),
          "",
          new IllegalArgumentException("another"));
    }

    assertThat(lines).hasSize(2);
  }

  @Test
  void failuresOfManyPartitions_areOneBoundedSeries() {
    for (int partition = 1; partition <= 5_000; partition++) {
      alarms.commandFailed(
          new PartitionId(partition), "Pay", Optional.empty(), "", new ArithmeticException());
    }

    assertThat(alarms.recentFailures()).extracting(Failures::count).containsExactly(5_000L);
    assertThat(alarms.recentFailures().get(0).partitions())
        .hasSize(16)
        .startsWith(new PartitionId(5_000));
  }

  @Test
  void series_namesTheKeyThatTheLogLeavesOut() {
    PartitionId partition = new PartitionId(1);
    for (String key : List.of("ann", "bob")) {
      alarms.commandFailed(partition, "Pay", Optional.of(key), "0a", new ArithmeticException());
    }

    assertThat(alarms.recentFailures().get(0).quotedKey()).contains("'bob'");
    assertThat(lines)
        .singleElement()
        .asString()
        .contains("Pay with id-hash 0a")
        .doesNotContain("ann");
    alarms.commandFailed(
        partition, "Pay", Optional.of("k".repeat(257)), "", new ArithmeticException());
    assertThat(alarms.recentFailures().get(0).quotedKey()).isEmpty();
  }

  @Test
  void series_ends_afterFiveQuietMinutes() {
    PartitionId partition = new PartitionId(1);
    alarms.commandFailed(partition, "Pay", Optional.empty(), "", new ArithmeticException());
    alarms.commandFailed(partition, "Pay", Optional.empty(), "", new IllegalStateException());
    minutes = 4;
    alarms.commandFailed(partition, "Pay", Optional.empty(), "", new IllegalStateException());
    minutes = 5;
    alarms.commandFailed(partition, "Pay", Optional.empty(), "", new ArithmeticException());

    assertThat(alarms.recentFailures())
        .extracting(Failures::exception, Failures::count)
        .containsExactly(
            tuple("java.lang.IllegalStateException", 2L),
            tuple("java.lang.ArithmeticException", 1L));
    minutes = 10;
    assertThat(alarms.recentFailures()).isEmpty();
    assertThat(alarms.failedCommands()).isEqualTo(4);
  }
}

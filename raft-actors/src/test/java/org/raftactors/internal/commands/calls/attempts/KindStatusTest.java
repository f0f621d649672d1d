package org.raftactors.internal.commands.calls.attempts;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.commands.calls.attempts.Charges.CHARGE;
import static org.raftactors.internal.commands.calls.attempts.Charges.refuse;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ages of calls, and the signal that a kind only fails on its node. */
class KindStatusTest {

  private final Charges node = new Charges();
  private final VirtualCalls time = node.time;
  private final FakePartition partition = node.partition(1);

  @Test
  void agesAndDeadlines_followLogTime_whenThatIsAhead() {
    node.provider = Charges::refuse;
    partition.logAheadMillis = Duration.ofDays(1).toMillis();
    partition.lead().call(CHARGE, "a", partition.logMillis() + 50_000);
    time.pass(100);

    assertThat(node.waiting().ageMillis()).isBetween(90_000L, 100_000L);
    assertThat(node.tries).allMatch(it -> it.millis() < 56_000);
  }

  @Test
  void signal_needsTwentySecondsAndThreeKeys_withoutASuccess() {
    node.provider = key -> key.equals("good") ? completedFuture(key) : refuse(key);
    partition.lead().calls(CHARGE, "k", 2);
    time.pass(30);
    assertThat(node.status().onlyFails()).isFalse();
    partition.call(CHARGE, "third");
    time.pass(1);
    assertThat(node.status().onlyFails()).isTrue();

    partition.call(CHARGE, "good");
    partition.calls(CHARGE, "more", 2);
    time.pass(19);
    assertThat(node.status().onlyFails()).isFalse();
    time.pass(12);
    assertThat(node.status().onlyFails()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 30})
  void signal_ignoresKeysThatHadFailedForLong_whenAnotherSucceeded(int seconds) {
    node.provider = key -> key.equals("good") ? completedFuture(key) : refuse(key);
    partition.lead().calls(CHARGE, "k", 3);
    time.pass(seconds);
    partition.call(CHARGE, "good");
    time.pass(200);

    assertThat(node.status().onlyFails()).isEqualTo(seconds < 20);
  }

  @Test
  void signal_outlastsTheLeadershipByTenMinutes() {
    node.provider = Charges::refuse;
    partition.lead().calls(CHARGE, "k", 3);
    time.pass(30);
    partition.depose();
    time.pass(590);
    assertThat(node.status().onlyFails()).isTrue();
    time.pass(11);
    assertThat(node.status().onlyFails()).isFalse();

    partition.lead();
    time.pass(19);
    assertThat(node.status().onlyFails()).isFalse();
    time.pass(60);
    assertThat(node.status().onlyFails()).isTrue();
  }

  /** A handler stands for a thread that hangs by letting the time pass within it. */
  @Test
  void signal_lasts_whileHangingThreadsKeepTheirPlaces() {
    long end = Duration.ofHours(1).toNanos();
    List<Boolean> signals = new ArrayList<>();
    node.provider =
        key -> {
          time.pass(Duration.ofNanos(Math.max(0, end - time.nanos())));
          return completedFuture(key);
        };
    var unused = time.after(end - 1, () -> signals.add(node.status().onlyFails()));
    partition.lead().calls(CHARGE, "k", 200);
    time.pass(3_700);
    signals.add(node.status().onlyFails());

    assertThat(signals).containsExactly(true, false);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void expiredCalls_raiseTheSignal_unlessLogTimeAgrees(boolean clockIsAhead) {
    partition.logAheadMillis = clockIsAhead ? -3_600_000 : 0;
    partition.lead();
    List.of("a", "b", "c").forEach(key -> partition.call(CHARGE, key, time.wallClockMillis() - 1));
    time.pass(40);

    assertThat(node.tries).isEmpty();
    assertThat(node.status().onlyFails()).isEqualTo(clockIsAhead);
  }
}

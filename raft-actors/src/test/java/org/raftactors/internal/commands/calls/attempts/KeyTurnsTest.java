package org.raftactors.internal.commands.calls.attempts;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.commands.calls.attempts.Charges.CHARGE;
import static org.raftactors.internal.commands.calls.attempts.Charges.hang;
import static org.raftactors.internal.commands.calls.attempts.Charges.refuse;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.internal.commands.calls.attempts.Charges.Try;

/** A key whose calls hang or fail holds up only itself. */
class KeyTurnsTest {

  private final Charges node = new Charges();
  private final VirtualCalls time = node.time;
  private final FakePartition partition = node.partition(1);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void healthyKeys_areAttemptedAtOnce_whileABusyKeyHangsOrFails(boolean hangs) {
    node.provider =
        key -> !key.equals("bad") ? completedFuture(key) : hangs ? hang(key) : refuse(key);
    partition.lead().callsOfOneKey(CHARGE, "bad", 5_000);
    for (int i = 1; i <= 150; i++) {
      partition.call(CHARGE, "bad");
      time.pass(1);
      partition.call(CHARGE, "good" + i);
      time.pass(Duration.ofMillis(5));
      assertThat(partition.outcomes).hasSize(i);
    }
    assertThat(node.status().running()).isEqualTo(hangs ? 6 : 0);
  }

  @Test
  void markedKeys_leaveAQuarterOfThePlaces_untilTheySucceed() {
    node.provider = Charges::refuse;
    partition.lead();
    var failed = IntStream.range(0, 16).mapToObj(i -> partition.call(CHARGE, "k" + i)).toList();
    time.pass(Duration.ofMillis(5));
    failed.forEach(partition::cancel);
    time.pass(2);

    node.provider = key -> time.answerIn(1_000, key);
    for (int expected : List.of(12, 16)) {
      partition.calls(CHARGE, "k", 16);
      time.pass(Duration.ofMillis(5));
      assertThat(node.status().running()).isEqualTo(expected);
      time.pass(3);
    }
  }

  @Test
  void waitingCallsOfAKey_becomeRetries_whenItFails() {
    node.provider = key -> key.startsWith("bad") ? hang(key) : completedFuture(key);
    partition.lead();
    IntStream.range(0, 16).forEach(i -> partition.callsOfOneKey(CHARGE, "bad" + i, 20));
    time.pass(35);

    assertThat(node.status().running()).isEqualTo(12);
  }

  @Test
  void busyKey_leavesRoomInTheLine_forTheNewCallsOfOthers() {
    node.provider = key -> key.equals("good") ? completedFuture(key) : hang(key);
    partition.calls(CHARGE, "old", 100);
    partition.lead();
    time.pass(5);
    partition.callsOfOneKey(CHARGE, "busy", 1_100);
    time.pass(1);
    partition.callsOfOneKey(CHARGE, "busy", 10);

    partition.call(CHARGE, "good");
    time.pass(1);

    assertThat(partition.outcomes).containsExactly("good");
  }

  @Test
  void oldCalls_areFoundBehindKeysWithThousandsThatHang() {
    node.provider = key -> key.startsWith("bad") ? hang(key) : completedFuture(key);
    partition.callsOfOneKey(CHARGE, "bad", 5_000);
    partition.calls(CHARGE, "good", 200);
    time.pass(3_600);
    partition.lead();
    time.pass(6);

    assertThat(partition.outcomes).hasSize(200);
    assertThat(partition.requestsRead).isLessThan(400);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5})
  void retriesOfHealthyKeys_goOn_whileSeveralKeysHang(int hanging) {
    node.provider = key -> key.startsWith("bad") ? hang(key) : refuse(key);
    partition.lead();
    IntStream.range(0, hanging).forEach(i -> partition.callsOfOneKey(CHARGE, "bad" + i, 200));
    time.pass(100);
    partition.calls(CHARGE, "good", 8);
    time.pass(5);

    node.provider = key -> key.startsWith("bad") ? hang(key) : time.answerIn(100, key);
    time.pass(10);

    assertThat(partition.outcomes).hasSize(8);
  }

  /** A provider may also hang until the handler's own timeout, which is shorter than the kind's. */
  @ParameterizedTest
  @CsvSource({"30, false", "30, true", "600, false"})
  void retriesOfAHealthyKey_waitLessThanAMinute_whileThousandsOfKeysHang(
      int timeoutSeconds, boolean failsByItself) {
    var led = node.partition(2, kind -> kind.withLimit(16, Duration.ofSeconds(timeoutSeconds)));
    Function<String, CompletionStage<?>> bad =
        key ->
            failsByItself ? time.answerIn(10_000, key).thenCompose(it -> refuse(key)) : hang(key);
    node.provider = key -> key.equals("good") ? refuse(key) : bad.apply(key);
    led.lead().call(CHARGE, "good");
    time.pass(1);
    for (int i = 0; i < 10; i++) {
      led.calls(CHARGE, "bad", 3_000);
      time.pass(60);
    }
    node.provider = key -> key.equals("good") ? completedFuture(key) : bad.apply(key);
    time.pass(45);

    assertThat(led.outcomes).containsExactly("good");
    long before = 0;
    for (Try each : node.tries.stream().filter(it -> it.key().equals("good")).toList()) {
      assertThat(each.millis() - before).isLessThan(60_000);
      before = each.millis();
    }
    assertThat(node.status().running()).as("the places of the others").isGreaterThan(10);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void markedKey_waitsForAtMostThreeAttempts_whileAKeyHangsInTheOnlyPlaceForRetries(int places) {
    Charges small = new Charges();
    var led = small.partition(1, kind -> kind.withLimit(places, Duration.ofSeconds(5))).lead();
    small.provider = Charges::refuse;
    var failed = List.of(led.call(CHARGE, "good"), led.call(CHARGE, "bad"));
    small.time.pass(2);
    failed.forEach(led::cancel);
    small.time.pass(180);
    small.provider = key -> key.equals("bad") ? hang(key) : completedFuture(key);
    led.callsOfOneKey(CHARGE, "bad", 60);
    small.time.pass(13);
    small.tries.clear();

    led.call(CHARGE, "good");
    small.time.pass(25);

    assertThat(small.tries.stream().map(Try::key).limit(4)).contains("good");
  }

  @Test
  void backlogOfOneKey_costsARetryFewRowsAndDrainsThroughItsShare() {
    node.provider = Charges::refuse;
    partition.callsOfOneKey(CHARGE, "k", 10_000);
    time.pass(230);
    partition.lead();
    time.pass(10);
    node.tries.clear();
    partition.rowsRead = 0;
    time.pass(300);
    assertThat(node.tries).hasSizeBetween(6 * 299, 6 * 301);
    assertThat(node.tries.stream().map(Try::id).distinct().count()).isEqualTo(node.tries.size());
    assertThat(partition.rowsRead / node.tries.size()).isLessThan(5);

    node.provider = key -> time.answerIn(10, key);
    time.pass(10_000 / (6 * 100) + 6);
    assertThat(partition.pending()).isZero();
  }

  @Test
  void failingCallsOfAKey_areEachTriedOnceInAPass() {
    node.provider = Charges::refuse;
    IntStream.range(0, 4).forEach(i -> partition.callsOfOneKey(CHARGE, "k" + i, 9));
    time.pass(3_600);
    partition.lead();
    time.pass(9);

    assertThat(node.tries).map(Try::id).hasSize(36).doesNotHaveDuplicates();
  }

  @Test
  void hopelessCallsOfAKey_doNotHideItsOthersFromEachNewLeader() {
    node.provider = Charges::refuse;
    partition.callsOfOneKey(CHARGE, "k", 100);
    time.pass(3_600);
    for (int i = 0; i < 60; i++) {
      partition.lead();
      time.pass(6);
    }

    assertThat(node.tries.stream().map(Try::id).distinct()).hasSize(100);
  }

  @Test
  void backlogOfManyKeysWithManyCalls_isAttemptedOnce() {
    for (int i = 0; i < 5; i++) {
      partition.calls(CHARGE, "k", 1_500);
      time.pass(100);
    }
    partition.lead();
    time.pass(6);

    assertThat(partition.pending()).isZero();
    assertThat(node.tries).hasSize(7_500);
  }
}

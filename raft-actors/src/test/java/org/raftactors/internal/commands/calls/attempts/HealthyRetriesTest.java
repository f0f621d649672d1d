package org.raftactors.internal.commands.calls.attempts;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.commands.calls.attempts.Charges.CHARGE;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.internal.commands.calls.attempts.Charges.Try;

/** With the default limit, thousands of keys that hang delay a healthy key by under a minute. */
class HealthyRetriesTest {

  private static final String GOOD = "good";

  private final Charges node = new Charges();
  private final VirtualCalls time = node.time;
  private final FakePartition partition = node.partition(1).lead();
  private Function<String, CompletionStage<?>> good = Charges::refuse;
  private Function<String, CompletionStage<?>> others = Charges::hang;

  @BeforeEach
  void chooseProvider() {
    node.provider = key -> (key.startsWith(GOOD) ? good : others).apply(key);
  }

  @ParameterizedTest
  @ValueSource(ints = {5_000, 50_000})
  void call_isRetried_ifItHasFailedQuickly(int hanging) {
    partition.call(CHARGE, GOOD);
    time.pass(1);
    partition.calls(CHARGE, "bad", hanging);
    time.pass(300);

    assertSuccessWithinAMinute(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {5_000, 50_000})
  void calls_areRetried_ifTheyHadGoneToDiskBeforeTheOthersHung(int hanging) {
    partition.calls(CHARGE, GOOD, 40);
    time.pass(70);
    others = CompletableFuture::completedFuture;
    partition.calls(CHARGE, "bad", 500);
    time.pass(Duration.ofMillis(100));
    others = Charges::hang;
    partition.calls(CHARGE, "bad", hanging);
    time.pass(10);

    assertSuccessWithinAMinute(40);
  }

  @ParameterizedTest
  @ValueSource(ints = {5_000, 50_000})
  void call_isRetried_ifItHasTimedOutAndItsKeyHadSucceeded(int hanging) {
    good = CompletableFuture::completedFuture;
    partition.call(CHARGE, GOOD);
    time.pass(1);
    good = Charges::hang;
    partition.call(CHARGE, GOOD);
    time.pass(1);
    partition.calls(CHARGE, "bad", hanging);
    time.pass(29);

    assertSuccessWithinAMinute(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {5_000, 50_000})
  void call_isRetried_ifItHasTimedOutAndIsTheNewest(int hanging) {
    good = Charges::hang;
    partition.calls(CHARGE, "bad", hanging);
    time.pass(1);
    partition.call(CHARGE, GOOD);
    for (int second = 0; second < 120 && node.triesOf(GOOD) == 0; second++) {
      time.pass(1);
    }
    assertThat(node.triesOf(GOOD)).isOne();
    time.pass(30);

    assertSuccessWithinAMinute(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {5_000, 50_000})
  void call_isRetried_ifANewLeaderFindsItAsTheNewest(int hanging) {
    Charges next = new Charges();
    FakePartition found = next.partition(1);
    next.provider = node.provider;
    good = CompletableFuture::completedFuture;
    found.calls(CHARGE, "bad", hanging);
    next.time.pass(10);
    found.call(CHARGE, GOOD);
    next.time.pass(600);
    found.lead();
    next.time.pass(60);

    assertThat(found.outcomes).containsExactly(GOOD);
  }

  @ParameterizedTest
  @ValueSource(ints = {5_000, 50_000})
  void calls_areRetried_ifANewLeaderFindsThemAndTheirKeySucceeds(int hanging) {
    partition.depose();
    partition.callsOfOneKey(CHARGE, GOOD, 20);
    time.pass(1);
    partition.calls(CHARGE, "bad", hanging);
    time.pass(600);
    partition.lead();
    time.pass(10);
    partition.call(CHARGE, GOOD);

    assertSuccessWithinAMinute(21);
  }

  @Test
  void call_isRetried_ifTheOthersHadFailedQuicklyBeforeTheyHung() {
    others = Charges::refuse;
    partition.calls(CHARGE, "bad", 5_000);
    time.pass(500);
    others = Charges::hang;
    partition.calls(CHARGE, "bad", 5_000);
    time.pass(70);
    partition.call(CHARGE, GOOD);
    time.pass(60);
    assertThat(node.triesOf(GOOD)).isPositive();

    assertSuccessWithinAMinute(1);
  }

  @Test
  void call_isRetried_whileTheKeysOfManyPartitionsKeepCallingAndHanging() {
    good = CompletableFuture::completedFuture;
    partition.call(CHARGE, GOOD);
    time.pass(1);
    good = key -> node.triesOf(GOOD) == 2 ? Charges.hang(key) : completedFuture(key);
    partition.call(CHARGE, GOOD);
    for (int second = 0; second < 90; second++) {
      node.partition(2 + second).lead().calls(CHARGE, "bad" + second + "-", 50);
      partition.calls(CHARGE, "worse" + second + "-", 50);
      time.pass(1);
    }

    assertThat(partition.outcomes).containsExactly(GOOD, GOOD);
  }

  @Test
  void oldCalls_keepMostPlacesForRetries_whileNewerOnesHang() {
    partition.depose();
    partition.calls(CHARGE, "old", 1_000);
    time.pass(300);
    partition.calls(CHARGE, "new", 1_000);
    time.pass(1_200);
    partition.lead();
    time.pass(310);

    assertThat(node.tries.stream().map(Try::key).filter(it -> it.startsWith("old")).distinct())
        .hasSizeGreaterThan(40);
    assertThat(node.status().running()).isLessThanOrEqualTo(12);
  }

  @Test
  void favourites_keepToTheRateAndLeaveHalfOfIt() {
    Charges slow = new Charges();
    var led = slow.partition(1, kind -> kind.withSpacing(Duration.ofSeconds(20).toNanos()));
    slow.provider = Charges::hang;
    led.calls(CHARGE, "old", 1_000);
    slow.time.pass(300);
    led.calls(CHARGE, "new", 200);
    slow.time.pass(1_200);
    led.lead();
    slow.time.pass(600);

    assertThat(slow.tries).hasSizeBetween(28, 30);
    assertThat(slow.triesOf("old")).isGreaterThan(8);
    assertThat(slow.triesOf("new")).isGreaterThan(12);
  }

  @Test
  void hangingCall_losesItsFavour_whileOtherCallsOfItsKeySucceed() {
    partition.calls(CHARGE, "bad", 5_000);
    time.pass(70);
    String stuck = partition.call(CHARGE, GOOD).id();
    good =
        key -> node.tries.getLast().id().equals(stuck) ? Charges.hang(key) : completedFuture(key);
    for (int i = 0; i < 60; i++) {
      time.pass(5);
      partition.call(CHARGE, GOOD);
    }

    assertThat(node.tries).filteredOn(it -> it.id().equals(stuck)).hasSize(2);
    assertThat(partition.outcomes).hasSizeGreaterThan(40);
  }

  private void assertSuccessWithinAMinute(int calls) {
    good = CompletableFuture::completedFuture;
    time.pass(60);
    assertThat(partition.outcomes).filteredOn(key -> key.startsWith(GOOD)).hasSize(calls);
  }
}

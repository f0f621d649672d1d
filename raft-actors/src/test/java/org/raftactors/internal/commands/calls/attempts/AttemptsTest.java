package org.raftactors.internal.commands.calls.attempts;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PlainCodecs;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.commands.calls.attempts.KindStatus.Cause;

/** The order and the pace of attempts, in virtual time. */
class AttemptsTest {

  private static final String CHARGE = "charge";
  private static final int LARGE = 60_000;

  private final VirtualCalls time = new VirtualCalls();
  private final Attempts attempts = new Attempts(time);
  private final List<String> tried = new ArrayList<>();
  private final List<Long> triedAtMillis = new ArrayList<>();
  private Function<String, CompletionStage<?>> provider = CompletableFuture::completedFuture;
  private FakePartition partition = partition(1, 16);

  private FakePartition partition(int number, int places) {
    CallKind.Handler charges =
        (call, request) -> {
          tried.add(call.key());
          triedAtMillis.add(time.nanos() / 1_000_000);
          return provider.apply(call.key());
        };
    return new FakePartition(
        attempts,
        number,
        kind(CHARGE, places, charges),
        kind("mail", 16, (call, request) -> completedFuture(request)));
  }

  private static CallKind kind(String name, int places, CallKind.Handler handler) {
    return new CallKind(
        name, String.class, PlainCodecs.TEXT, handler, places, Duration.ofSeconds(30));
  }

  private static CompletionStage<?> refuse(String key) {
    return CompletableFuture.failedStage(new IOException(key));
  }

  private static CompletionStage<?> hang() {
    return new CompletableFuture<>();
  }

  private KindStatus status(String kind) {
    return attempts.status().stream().filter(it -> it.kind().equals(kind)).findAny().orElseThrow();
  }

  private KindStatus.Waiting waiting() {
    return status(CHARGE).waiting().get(0);
  }

  /** Leaves calls to a new leader, which finds them only on disk. */
  private void inherit(String prefix, int count, Duration age) {
    partition.calls(CHARGE, prefix, count);
    time.pass(age);
    partition.lead();
  }

  @Test
  void leaderWithoutCalls_hasNeitherTimersNorThreads_beforeAndAfterItsCalls() {
    partition.lead();
    time.pass(600);
    assertThat(time.tasks).isZero();

    partition.call(CHARGE, "a");
    time.pass(60);
    long tasks = time.tasks;
    time.pass(600);

    assertThat(time.tasks).isEqualTo(tasks);
    assertThat(partition.outcomes).containsExactly("a");
  }

  @Test
  void burst_isAttemptedOnceAndItsOutcomesShareEntries() {
    partition.lead().calls(CHARGE, "k", 5_000);
    time.pass(1);

    assertThat(tried).hasSize(5_000).doesNotHaveDuplicates();
    assertThat(partition.outcomes).hasSize(5_000);
    assertThat(partition.entries).isLessThan(100);
    assertThat(status(CHARGE).succeeded()).isEqualTo(5_000);
  }

  @Test
  void pauses_doubleFrom200MillisAndNeverHideAReturnForLong() {
    provider = AttemptsTest::refuse;
    partition.lead().call(CHARGE, "a");
    time.pass(3_600);

    for (int i = 1; i < triedAtMillis.size(); i++) {
      long least = i <= 5 ? 100L << i : triedAtMillis.get(i) < 60_000 ? 4_000 : 0;
      long most = i <= 5 ? least * 5 / 4 + 1 : 6_000;
      assertThat(triedAtMillis.get(i) - triedAtMillis.get(i - 1)).isBetween(least, most);
    }
    assertThat(tried).hasSizeBetween(600, 1_000);
    assertThat(waiting())
        .isEqualTo(
            new KindStatus.Waiting(
                1, 1, 3_600_000, "a", Cause.FAILING, IOException.class.getName()));
  }

  @Test
  void handlerThatMisbehaves_failsOnlyItsAttempt() {
    Map<String, Function<String, CompletionStage<?>>> ways =
        Map.of(
            "error",
            key -> {
              throw new OutOfMemoryError("only a test");
            },
            "failed",
            AttemptsTest::refuse,
            "cancelled",
            key -> {
              var stage = new CompletableFuture<>();
              stage.cancel(false);
              return stage;
            },
            "null",
            key -> Map.<String, CompletionStage<?>>of().get(key),
            "no command",
            key -> completedFuture(7),
            "beyond an entry",
            key -> completedFuture("x".repeat(20_000)));
    provider = key -> Objects.requireNonNull(ways.get(key)).apply(key);
    partition.lead();
    ways.keySet().forEach(key -> partition.call(CHARGE, key));
    time.pass(2);
    assertThat(partition.pending()).isEqualTo(ways.size());
    assertThat(status(CHARGE).running()).isZero();

    provider = CompletableFuture::completedFuture;
    time.pass(5);
    assertThat(partition.outcomes).containsExactlyInAnyOrderElementsOf(ways.keySet());
  }

  @Test
  void deadProvider_costsTheSameHoweverManyCallsWait() {
    provider = AttemptsTest::refuse;
    List<Long> reads = new ArrayList<>();
    for (int waiting : List.of(2_000, 60_000)) {
      partition = partition(waiting, 16);
      inherit("k", waiting, Duration.ofHours(1));
      time.pass(10);
      tried.clear();
      partition.rowsRead = 0;
      time.pass(100);
      assertThat(tried).hasSizeBetween(1_150, 1_250);
      reads.add(partition.rowsRead);
      partition.depose();
    }
    assertThat(reads.get(1)).isLessThan(reads.get(0) * 3 / 2);
  }

  @Test
  void backlogThatPassesIntoAnotherAge_costsEachAttemptFewRows() {
    provider = AttemptsTest::refuse;
    inherit("k", 80_000, Duration.ofSeconds(230));
    time.pass(10);
    tried.clear();
    partition.rowsRead = 0;
    time.pass(5);

    assertThat(tried).hasSizeBetween(55, 65);
    assertThat(partition.rowsRead / tried.size()).isLessThan(200);
  }

  @Test
  @Tag("long")
  void backlog_holdsUpNoOtherKindAndDrainsThroughAllPlacesForOldCalls() {
    provider = AttemptsTest::refuse;
    inherit("k", 20_000, Duration.ofHours(1));
    time.pass(300);
    partition.call("mail", "letter");
    time.pass(Duration.ofMillis(5));
    assertThat(partition.outcomes).containsExactly("letter");

    provider = key -> time.answerIn(50, key);
    time.pass(2);
    assertThat(status(CHARGE).running()).isEqualTo(12);
    time.pass(20_000 / (12 * 20) + 1);
    assertThat(partition.pending()).isZero();
  }

  @Test
  void fewOldCalls_areAllDoneSecondsAfterALongOutage() {
    provider = AttemptsTest::refuse;
    inherit("k", 100, Duration.ofDays(1));
    for (int outage = 600; outage < 660; outage += 20) {
      time.pass(outage);
      provider = CompletableFuture::completedFuture;
      time.pass(6);
      assertThat(partition.pending()).isZero();
      provider = AttemptsTest::refuse;
      partition.calls(CHARGE, "k", 100);
    }
  }

  @Test
  void hangingCalls_leavePlacesToNewCalls() {
    provider = key -> key.startsWith("bad") ? hang() : completedFuture(key);
    inherit("bad", 10_000, Duration.ofMinutes(10));
    for (int i = 1; i <= 100; i++) {
      time.pass(1);
      partition.call(CHARGE, "good");
      time.pass(Duration.ofMillis(5));
      assertThat(partition.outcomes).hasSize(i);
    }
    assertThat(waiting().cause()).isEqualTo(Cause.TIMING_OUT);
  }

  @Test
  void healthyOldCall_doesNotWaitBehindMuchOlderCallsThatHang() {
    provider = key -> key.startsWith("bad") ? hang() : refuse(key);
    inherit("bad", 10_000, Duration.ofHours(5));
    partition.calls(CHARGE, "good", 50);
    time.pass(600);

    provider = key -> key.startsWith("bad") ? hang() : completedFuture(key);
    time.pass(240);

    assertThat(partition.outcomes).hasSize(50);
  }

  @Test
  void occasionalFailures_doNotSlowAProviderThatWorks() {
    provider = key -> tried.size() % 10 == 0 ? refuse(key) : time.answerIn(10, key);
    partition.lead().calls(CHARGE, "k", 1_000);
    time.pass(1);

    assertThat(partition.outcomes).hasSizeGreaterThan(950);
  }

  @Test
  void singlePlace_servesYoungAndOldCallsBesideOneThatAlwaysFails() {
    partition = partition(1, 1);
    provider = key -> key.equals("bad") ? refuse(key) : time.answerIn(10, key);
    inherit("old", 10_000, Duration.ofHours(1));
    time.pass(5);
    partition.call(CHARGE, "bad");
    partition.calls(CHARGE, "young", 39);
    tried.clear();
    time.pass(5);

    assertThat(partition.outcomes).filteredOn(key -> key.startsWith("young")).hasSize(39);
    assertThat(tried.subList(0, 40)).filteredOn(key -> key.startsWith("young")).hasSize(29);
    assertThat(tried.subList(0, 40)).anyMatch(key -> key.startsWith("old"));
  }

  @Test
  void partitions_shareThePlacesOfTheirNode() {
    provider = key -> time.answerIn(100, key);
    FakePartition quiet = partition(2, 16).lead();
    partition.lead().calls(CHARGE, "busy", 900);
    quiet.calls(CHARGE, "quiet", 20);
    time.pass(Duration.ofMillis(50));
    assertThat(status(CHARGE).running()).isEqualTo(16);

    time.pass(Duration.ofMillis(300));
    assertThat(quiet.outcomes).hasSize(20);
  }

  @Test
  void outcomesThatDoNotSettle_stopOnlyTheirKindAndPartition() {
    partition.settles = false;
    partition.lead().calls(CHARGE, "k", 2_000);
    time.pass(300);
    assertThat(tried).hasSize(256);
    assertThat(waiting().cause()).isEqualTo(Cause.OUTCOMES_WAIT);

    FakePartition other = partition(2, 16).lead();
    other.call(CHARGE, "elsewhere");
    partition.call("mail", "letter");
    time.pass(1);
    assertThat(other.outcomes).containsExactly("elsewhere");
    assertThat(partition.outcomes).contains("letter");

    partition.settleAll();
    time.pass(1);
    assertThat(partition.pending()).isZero();
  }

  @Test
  void outcomesThatAreSetAside_makeRoomButDoNotRaiseTheBound() {
    partition.settles = false;
    partition.lead().calls(CHARGE, "k", 2_000);
    time.pass(10);

    partition.stallAllBut(CHARGE, 16);
    time.pass(10);

    assertThat(tried).hasSize(2 * 256 - 16);
  }

  @Test
  void verdict_makesNoRoomForAttempts_beforeItsOutcomesAreCountedAsUnsettled() {
    partition.settles = false;
    partition.beforeBatchEnds = () -> time.pass(Duration.ZERO);
    partition.lead().calls(CHARGE, "k", 1_000);
    time.pass(10);

    assertThat(tried).hasSize(256);
  }

  @Test
  void slowCommits_doNotBoundTheRate_untilOutcomesStopSettling() {
    partition.commitTime = Duration.ofMillis(200);
    partition.lead().calls(CHARGE, "k", 15_000);
    time.pass(6);
    assertThat(partition.outcomes).hasSizeGreaterThan(6 * 5 * 256);

    partition.settles = false;
    int settled = partition.outcomes.size();
    time.pass(300);
    assertThat(tried).hasSizeLessThanOrEqualTo(settled + 8 * 256);
  }

  @Test
  void outcomesThatDoNotCommit_stopTheirKindAndAreKeptWhileTheReplicaLeads() {
    partition.commits = false;
    partition.lead().calls(CHARGE, "k", 2_000);
    time.pass(3_600);
    assertThat(tried).hasSize(256);

    partition.commits = true;
    time.pass(2);
    assertThat(partition.pending()).isZero();
    assertThat(tried).doesNotHaveDuplicates();
  }

  @Test
  void outcomesThatDoNotCommit_takeLittleHeap_howeverManyPartitionsHaveThem() {
    List<FakePartition> stuck = new ArrayList<>();
    for (int number = 2; number < 12; number++) {
      FakePartition each = partition(number, 16).lead();
      each.commits = false;
      each.leastRequestBytes = LARGE;
      each.calls(CHARGE, "k", 100);
      stuck.add(each);
    }
    time.pass(600);
    assertThat(tried.size() * LARGE).isLessThan(12 << 20);

    partition.lead().calls(CHARGE, "healthy", 100);
    time.pass(1);
    assertThat(partition.pending()).isZero();

    stuck.forEach(each -> each.commits = true);
    time.pass(3);
    assertThat(stuck).allMatch(each -> each.pending() == 0);
  }

  @Test
  void largeRequests_areNotReadFarAhead() {
    List<Integer> ahead = new ArrayList<>();
    provider =
        key -> {
          ahead.add(partition.requestsRead - tried.size());
          return time.answerIn(10, key);
        };
    partition.leastRequestBytes = LARGE;
    inherit("k", 800, Duration.ofHours(1));
    time.pass(10);

    assertThat(partition.pending()).isZero();
    assertThat(Collections.max(ahead) * LARGE).isLessThan(6 << 20);
  }

  @Test
  void blockedKey_costsLittle_howeverManyCallsItHas() {
    provider = AttemptsTest::refuse;
    partition.lead().block("a", true);
    for (int i = 0; i < 5_000; i++) {
      partition.call(CHARGE, "a");
      time.pass(Duration.ofMillis(100));
    }
    partition.rowsRead = 0;
    time.pass(100);
    assertThat(partition.rowsRead).isLessThan(2_000);
    assertThat(waiting().cause()).isEqualTo(Cause.KEY_HELD_BACK);

    provider = CompletableFuture::completedFuture;
    partition.block("a", false);
    time.pass(2);
    assertThat(partition.outcomes).hasSize(5_000);
  }

  @Test
  void blockedKey_getsNoAttempt_untilItGoesOn() {
    provider = AttemptsTest::refuse;
    partition.lead().call(CHARGE, "a");
    time.pass(Duration.ofMillis(100));
    partition.block("a", true);
    partition.call(CHARGE, "a");
    time.pass(600);
    assertThat(tried).hasSize(1);
    assertThat(waiting().cause()).isEqualTo(Cause.KEY_HELD_BACK);

    provider = CompletableFuture::completedFuture;
    partition.block("a", false);
    time.pass(1);
    assertThat(partition.outcomes).containsExactly("a", "a");
  }

  @Test
  void cancelledCall_isNotAttemptedAgainWhereverItWaits() {
    partition = partition(1, 1);
    CompletableFuture<String> answer = new CompletableFuture<>();
    provider = key -> answer;
    PendingCall running = partition.lead().call(CHARGE, "running");
    PendingCall queued = partition.call(CHARGE, "queued");
    time.pass(1);

    partition.cancel(running);
    partition.cancel(queued);
    answer.completeExceptionally(new IOException());
    time.pass(600);

    assertThat(tried).containsExactly("running");
  }

  @Test
  void deadline_cancelsTheRunningAttemptAndNoneStartsAfterIt() {
    partition = partition(1, 1);
    CompletableFuture<String> answer = new CompletableFuture<>();
    provider = key -> answer;
    partition.lead().call(CHARGE, "running", time.wallClockMillis() + 5_000);
    partition.call(CHARGE, "queued", time.wallClockMillis() + 4_000);
    time.pass(4);
    assertThat(answer).isNotDone();

    time.pass(1);
    assertThat(answer).isCancelled();
    time.pass(600);
    assertThat(tried).containsExactly("running");
  }

  @Test
  void callThatOutlivesItsDeadline_isNotBlamedOnTheProviderOrThePlaces() {
    provider = AttemptsTest::refuse;
    var failing = partition.lead().call(CHARGE, "failing", time.wallClockMillis() + 5_000);
    time.pass(9);
    assertThat(waiting().cause()).isEqualTo(Cause.FAILING);
    time.pass(10);
    assertThat(waiting().cause()).isEqualTo(Cause.PAST_DEADLINE);

    partition.cancel(failing);
    partition.call(CHARGE, "new", time.wallClockMillis() - 60_000); // This clock is ahead.
    time.pass(Duration.ofMillis(100));
    assertThat(waiting().cause()).isEqualTo(Cause.PAST_DEADLINE);
    assertThat(tried).containsOnly("failing");
  }

  @Test
  void newLeader_leavesFoundCallsAloneForFourSecondsButNotNewCalls() {
    inherit("found", 1, Duration.ZERO);
    partition.call(CHARGE, "new");
    time.pass(Duration.ofMillis(3_999));
    assertThat(tried).containsExactly("new");

    time.pass(Duration.ofMillis(2));
    assertThat(tried).containsExactly("new", "found0");
  }

  @Test
  void deposedLeader_startsNothing() {
    provider = AttemptsTest::refuse;
    partition.lead().calls(CHARGE, "k", 100);
    time.pass(3);
    partition.depose();
    tried.clear();
    time.pass(600);

    assertThat(tried).isEmpty();
    assertThat(status(CHARGE).waiting()).isEmpty();
  }

  @Test
  void attemptOfAGroupsEarlierLeader_isCancelledAfterThreeSecondsAndDecidesNothing() {
    partition = partition(2, 1);
    CompletableFuture<String> hanging = new CompletableFuture<>();
    provider = key -> hanging;
    partition.lead().call(CHARGE, "a");
    time.pass(1);
    provider = key -> completedFuture("second");
    partition.lead();

    time.pass(Duration.ofMillis(2_999));
    assertThat(hanging).isNotDone();
    time.pass(2);
    assertThat(hanging).isCancelled();
    assertThat(partition.outcomes).containsExactly("second");
  }

  @Test
  void attemptOfAGroupsDeposedLeader_delaysNoSuccessor_ifItIgnoresItsCancellation() {
    CompletableFuture<String> hanging = new CompletableFuture<>();
    provider = key -> hanging.minimalCompletionStage();
    partition.lead().call(CHARGE, "a");
    time.pass(1);
    provider = AttemptsTest::refuse;
    partition.depose();
    time.pass(1);
    partition.lead();
    time.pass(5);
    assertThat(tried).hasSizeGreaterThan(1);

    hanging.complete("interrupted");
    provider = key -> completedFuture("later");
    time.pass(5);
    assertThat(partition.outcomes).containsExactly("later");
  }

  @Test
  void attemptOfANodesEarlierLeadership_isRepeatedOnlyIfItFails() {
    partition.isOfNode = true;
    attempts.holdNodeWhile(() -> false);
    provider = key -> key.equals("slow") ? time.answerIn(20_000, key) : hang();
    partition.lead().call(CHARGE, "slow");
    partition.call(CHARGE, "hangs");
    time.pass(1);
    provider = CompletableFuture::completedFuture;
    partition.lead();
    time.pass(40);

    assertThat(tried).containsExactly("slow", "hangs", "hangs");
    assertThat(partition.outcomes).containsExactly("slow", "hangs");
  }

  @Test
  void node_isHeldUntilItKnowsBetterAndGroupsAreNot() {
    partition.isOfNode = true;
    inherit("found", 1, Duration.ZERO);
    partition.call(CHARGE, "new");
    partition(2, 16).lead().call(CHARGE, "group");
    time.pass(10);
    boolean[] holds = {true};
    attempts.holdNodeWhile(() -> holds[0]);
    time.pass(600);
    assertThat(tried).containsExactly("group");
    assertThat(waiting().cause()).isEqualTo(Cause.HELD);

    holds[0] = false;
    time.pass(2);
    assertThat(partition.outcomes).hasSize(2);
  }

  @Test
  void stoppingNode_startsNothingButSendsOutcomesAndInterruptsAfterThreeSeconds() {
    CompletableFuture<String> hanging = new CompletableFuture<>();
    provider = key -> key.equals("slow") ? time.answerIn(2_000, key) : hanging;
    attempts.holdNodeWhile(() -> false);
    partition.isOfNode = true;
    partition.lead().call(CHARGE, "slow");
    partition.call(CHARGE, "hangs");
    time.pass(1);

    var stopped = attempts.stopNode().toCompletableFuture();
    partition.call(CHARGE, "late");
    partition.depose();
    time.pass(2);
    assertThat(partition.outcomes).containsExactly("slow");
    assertThat(List.of(stopped, hanging)).noneMatch(CompletableFuture::isDone);

    partition.lead().call(CHARGE, "later");
    time.pass(1);
    assertThat(stopped).isDone();
    assertThat(hanging).isCancelled();
    time.pass(60);
    assertThat(tried).containsExactly("slow", "hangs");
  }

  @Test
  void count_isReported_ifItEndsLongAfterTheLastBatch() {
    partition.isSwitchedOff = true;
    partition.isCounted = false;
    inherit("k", 3, Duration.ZERO);
    time.pass(10);
    partition.isCounted = true;
    time.pass(2);

    assertThat(waiting().count()).isEqualTo(3);
  }

  @Test
  void callsWithoutAttempts_areReported_withTheOldestThatIsLeft() {
    partition.isSwitchedOff = true;
    List<PendingCall> calls = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      calls.add(partition.call(CHARGE, "k" + i));
      time.pass(100);
    }
    partition.lead().cancel(calls.get(0));
    time.pass(10);
    assertThat(tried).isEmpty();
    assertThat(waiting())
        .isEqualTo(new KindStatus.Waiting(1, 2, 210_000, "k1", Cause.SWITCHED_OFF, ""));

    partition(2, 16).lead().calls("fax", "k", 2);
    time.pass(100);
    assertThat(status("fax").hasHandler()).isFalse();
    assertThat(status("fax").waiting())
        .extracting(KindStatus.Waiting::cause)
        .isEqualTo(Collections.singletonList(Cause.NO_HANDLER));
  }
}

package org.raftactors.internal.commands.calls.attempts;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PlainCodecs;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.commands.calls.attempts.KindStatus.Cause;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** Handlers that block, on real threads. */
class CallThreadsTest {

  private static final Duration SHORT = Duration.ofMillis(50);
  private static final Duration LONG = Duration.ofHours(1);

  private final Attempts attempts = new Attempts(new ProcessCalls(ProcessEnvironment.real(), null));

  @AfterEach
  void close() {
    attempts.close();
  }

  private FakePartition partition(int places, Duration timeout, CallKind.Handler handler) {
    var kind = new CallKind("charge", String.class, PlainCodecs.TEXT, handler, places, timeout);
    return new FakePartition(attempts, 1, kind).lead();
  }

  private static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(5)).atMost(Duration.ofMinutes(3)).until(condition);
  }

  private KindStatus status() {
    return attempts.status().get(0);
  }

  @Test
  void blockingHandlers_useAllPlacesAndNoMoreAndTheirThreadsEndWithTheSystem() {
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    CountDownLatch together = new CountDownLatch(4);
    AtomicInteger calls = new AtomicInteger();
    FakePartition partition =
        partition(
            4,
            LONG,
            (call, request) -> {
              threads.add(Thread.currentThread());
              calls.incrementAndGet();
              together.countDown();
              together.await();
              if (request.equals("last")) {
                new CountDownLatch(1).await();
              }
              return completedFuture(request);
            });
    partition.calls("charge", "k", 3_000);
    until(() -> partition.pending() == 0);
    partition.call("charge", "last");
    until(() -> calls.get() > 3_000);
    assertThat(calls).hasValue(3_001);
    assertThat(status().running()).isEqualTo(1);
    assertThat(threads).allMatch(it -> it.isDaemon() && it.getName().equals("raft-call-charge"));

    attempts.close();
    until(() -> threads.stream().noneMatch(Thread::isAlive));
  }

  @Test
  void threadThatIgnoresItsInterruption_keepsItsPlaceAndDecidesNothing() {
    Semaphore release = new Semaphore(0);
    List<String> tried = new CopyOnWriteArrayList<>();
    FakePartition partition =
        partition(
            2,
            SHORT,
            (call, request) -> {
              tried.add(call.key());
              if (tried.size() == 1) {
                release.acquireUninterruptibly();
                return completedFuture("late");
              }
              return completedFuture(request);
            });
    partition.call("charge", "deaf");
    until(() -> status().waiting().get(0).cause() == Cause.HANGING_THREAD);
    partition.call("charge", "healthy");
    until(() -> partition.outcomes.contains("healthy"));
    assertThat(status().running()).isEqualTo(1);

    release.release();
    until(() -> partition.pending() == 0);
    assertThat(partition.outcomes).containsExactly("healthy", "deaf");
  }

  @Test
  void handlerThatAnswersItsInterruption_isRunAgain() {
    AtomicInteger tried = new AtomicInteger();
    FakePartition partition =
        partition(
            1,
            SHORT,
            (call, request) -> {
              try {
                new CountDownLatch(tried.incrementAndGet() == 1 ? 1 : 0).await();
                return completedFuture("charged");
              } catch (InterruptedException e) {
                return completedFuture("declined");
              }
            });
    partition.call("charge", "card");

    until(() -> partition.pending() == 0);
    assertThat(partition.outcomes).containsExactly("charged");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void hangingThread_isReported_afterItsLeadershipOrItsCallHasEnded(boolean callEnds) {
    Semaphore release = new Semaphore(0);
    FakePartition partition =
        partition(
            1,
            SHORT,
            (call, request) -> {
              release.acquireUninterruptibly();
              return completedFuture(request);
            });
    PendingCall deaf = partition.call("charge", "deaf");
    until(() -> status().timedOut() == 1);
    if (callEnds) {
      partition.cancel(deaf);
    } else {
      partition.lead();
    }
    partition.call("charge", "next");

    List<KindStatus.Waiting> waiting = status().waiting();
    release.release(2);

    assertThat(waiting).map(KindStatus.Waiting::cause).containsExactly(Cause.HANGING_THREAD);
  }

  @Test
  void interruption_reachesNoLaterAttemptOfTheThread() {
    List<Boolean> beganInterrupted = new CopyOnWriteArrayList<>();
    FakePartition partition =
        partition(
            1,
            LONG,
            (call, request) -> {
              beganInterrupted.add(Thread.currentThread().isInterrupted());
              Thread.currentThread().interrupt();
              return completedFuture(request);
            });
    partition.calls("charge", "k", 50);
    until(() -> partition.pending() == 0);

    assertThat(beganInterrupted).hasSize(50).containsOnly(false);
  }

  @Test
  void asyncHandlerThatBlocks_isInterruptedAndItsStageIsCancelled() {
    CompletableFuture<String> stage = new CompletableFuture<>();
    FakePartition partition =
        partition(
            1,
            SHORT,
            (call, request) -> {
              try {
                new CountDownLatch(1).await();
              } catch (InterruptedException e) {
                // The handler goes on as if nothing had happened.
              }
              return stage;
            });
    partition.call("charge", "a");
    until(stage::isCancelled);

    assertThat(status().timedOut()).isPositive();
    assertThat(partition.pending()).isEqualTo(1);
  }
}

package org.raftactors.cluster.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The journal's dispatcher borrows threads, but only the right threads, and only briefly. */
class CallerRunsExecutorTest {

  private static final ActorTestKit KIT =
      ActorTestKit.create(
          ConfigFactory.parseString("pekko.actor.provider = local")
              .withFallback(ConfigFactory.load()));
  private static final DispatcherSelector JOURNAL =
      DispatcherSelector.fromConfig("raft-actors.node.journal-dispatcher");
  private static final Executor REPLICAS =
      KIT.system()
          .dispatchers()
          .lookup(DispatcherSelector.fromConfig("raft-actors.node.dispatcher"));

  private final ActorRef<Runnable> journal =
      KIT.spawn(
          Behaviors.receiveMessage(
              task -> {
                task.run();
                return Behaviors.same();
              }),
          JOURNAL);

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  private static CompletableFuture<Boolean> runsOnThisThread(Executor executor) {
    Thread caller = Thread.currentThread();
    return CompletableFuture.supplyAsync(() -> caller.equals(Thread.currentThread()), executor)
        .orTimeout(60, TimeUnit.SECONDS);
  }

  /** Tells whether a task of the first executor itself runs what it submits to the second. */
  private static boolean runsOnTheSameThread(Executor first, Executor second) {
    return CompletableFuture.completedFuture(second)
        .thenComposeAsync(CallerRunsExecutorTest::runsOnThisThread, first)
        .join();
  }

  @Test
  void sender_handlesItsMessage_whenItIsOnTheDispatcherOfTheReplicas() {
    // Retries, because the actor may still be busy with its start on another thread.
    KIT.createTestProbe()
        .awaitAssert(
            Duration.ofSeconds(20),
            () -> assertThat(runsOnTheSameThread(REPLICAS, journal::tell)).isTrue());

    assertThat(runsOnThisThread(journal::tell).join()).isFalse();
  }

  @Test
  void callback_runsOnTheThreadThatSubmitsIt() {
    assertThat(runsOnThisThread(KIT.system().dispatchers().lookup(JOURNAL)).join()).isTrue();
  }

  @Test
  void fatalError_reachesThePoolInsteadOfTheCaller() throws Exception {
    CompletableFuture<Throwable> handled = new CompletableFuture<>();
    CallerRunsPool pool =
        new CallerRunsPool(
            work -> {
              Thread thread = new Thread(work);
              thread.setUncaughtExceptionHandler((any, failure) -> handled.complete(failure));
              return thread;
            });
    Error fatal = new LinkageError("planted");
    try {
      pool.execute(
          () -> {
            throw fatal;
          });
      assertThat(handled.get(60, TimeUnit.SECONDS)).isSameAs(fatal);
    } finally {
      pool.shutdown();
    }
  }

  /** A mailbox with more messages submits itself again. That must not keep the sender busy. */
  @Test
  void taskThatAnotherTaskSubmits_runsOnAnotherThread() {
    CallerRunsPool pool = new CallerRunsPool(Thread::new);
    try {
      assertThat(runsOnTheSameThread(pool, pool)).isFalse();
      assertThat(runsOnThisThread(pool).join()).as("the next task").isTrue();
    } finally {
      pool.shutdown();
    }
  }
}

package org.raftactors.cluster.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.support.loop.Loops;

/** Tasks that hang or are slow do not keep a loop from its other work. */
class LoopPoolTest {

  /** The mailbox of a state machine. Any other task stands for a replica. */
  private interface Machine extends Runnable {}

  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final long MILLI = 1_000_000;

  private final CompletableFuture<Boolean> gate = new CompletableFuture<>();
  private final ExecutorService workers = Executors.newSingleThreadExecutor();
  private final LoopPool pool =
      new LoopPool(new Loops(1, Thread::new), workers, Thread::new, Machine.class::isInstance);
  private final SlowTasks slow = new SlowTasks();
  private final Runnable mailbox = gate::join;

  LoopPoolTest() throws IOException {}

  @AfterEach
  void stop() throws InterruptedException {
    gate.complete(true);
    pool.shutdown();
    assertThat(pool.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void waitingTask_runsOnTheLoop_afterManyHungTasks() {
    for (int i = 0; i < 20; i++) {
      pool.execute(gate::join);
    }
    assertThat(CompletableFuture.supplyAsync(Loops::isOnLoop, pool))
        .succeedsWithin(CEILING)
        .isEqualTo(true);
  }

  @Test
  void mailbox_movesToThePoolAndBack_afterItHasHung() {
    List<Boolean> onLoop = new CopyOnWriteArrayList<>();
    AtomicInteger turns = new AtomicInteger();
    Machine hanging =
        () -> {
          gate.join();
          onLoop.add(Loops.isOnLoop());
        };
    pool.execute(hanging);
    pool.execute((Machine) () -> gate.complete(true));

    for (boolean wanted : List.of(false, true)) {
      await()
          .atMost(CEILING)
          .pollInterval(Duration.ofMillis(1))
          .until(
              () -> {
                if (onLoop.size() > turns.get()) {
                  pool.execute(hanging);
                  return onLoop.get(turns.getAndIncrement()) == wanted;
                }
                return false;
              });
    }
    assertThat(onLoop).startsWith(true).contains(false);
  }

  /** A garbage collection, or a suspension of the process, makes any turn long. */
  @Test
  void replica_doesNotWaitForThePool_afterALongTurn() {
    workers.execute(gate::join);
    CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    AtomicInteger turns = new AtomicInteger();
    Runnable replica =
        () -> {
          resumed.join();
          turns.incrementAndGet();
        };
    pool.execute(replica);
    pool.execute(() -> resumed.complete(true));

    for (int turn = 1; turn <= 5; turn++) {
      int wanted = turn;
      await().atMost(CEILING).until(() -> turns.get() == wanted);
      pool.execute(replica);
    }
  }

  /** No state machine hangs, and none is slow by itself, but together they take a second. */
  @Test
  void heartbeat_overtakesAThousandStateMachines() {
    AtomicInteger turns = new AtomicInteger();
    CompletableFuture<Integer> turnsBefore = new CompletableFuture<>();
    Machine machine =
        () -> {
          turns.incrementAndGet();
          for (long began = System.nanoTime();
              !turnsBefore.isDone() && System.nanoTime() - began < MILLI; ) {
            Thread.onSpinWait();
          }
        };
    pool.execute(
        () -> {
          for (int i = 0; i < 1000; i++) {
            pool.execute(machine);
          }
          pool.execute(() -> turnsBefore.complete(turns.get()));
        });

    assertThat(turnsBefore)
        .succeedsWithin(CEILING, InstanceOfAssertFactories.INTEGER)
        .isLessThan(500);
    await().atMost(CEILING).until(() -> turns.get() == 1000);
  }

  private void run(int turns, long millis) {
    for (int i = 0; i < turns; i++) {
      slow.ran(mailbox, 0, millis * MILLI, 0);
    }
  }

  @Test
  void task_isSlow_whileItsTurnsAreLongOnAverage() {
    run(1000, 2);
    run(1, 15);
    assertThat(slow.isSlow(mailbox)).isFalse();
    run(10, 3);
    assertThat(slow.isSlow(mailbox)).isTrue();
    run(1, 3_600_000);
    run(400, 0);
    assertThat(slow.isSlow(mailbox)).isTrue();
    run(100, 0);
    assertThat(slow.isSlow(mailbox)).isFalse();
  }

  @Test
  void waitingForThePool_paysOffDebt_ifTheTurnIsShort() {
    run(1, 100);
    slow.ran(mailbox, 1000 * MILLI, 10 * MILLI, 0);
    assertThat(slow.isSlow(mailbox)).isTrue();
    slow.ran(mailbox, 1000 * MILLI, 0, 0);
    assertThat(slow.isSlow(mailbox)).isFalse();
  }

  @Test
  void task_isForgotten_whenItNoLongerRuns() {
    run(1, 100);
    slow.forgetIdle(1000 * MILLI);
    assertThat(slow.isSlow(mailbox)).isTrue();
    slow.forgetIdle(61_000 * MILLI);
    assertThat(slow.isSlow(mailbox)).isFalse();
  }
}

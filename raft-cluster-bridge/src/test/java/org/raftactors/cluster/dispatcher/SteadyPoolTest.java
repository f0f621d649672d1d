package org.raftactors.cluster.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tasks that hang do not keep others from running. */
class SteadyPoolTest {

  private final CountDownLatch gate = new CountDownLatch(1);

  private final SteadyPool pool =
      new SteadyPool(
          Thread::new,
          () -> new Workers(ForkJoinPool.defaultForkJoinWorkerThreadFactory, 2, true, 64));

  @AfterEach
  void stop() throws InterruptedException {
    gate.countDown();
    pool.shutdown();
    assertThat(pool.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
    assertThat(pool.isTerminated()).isTrue();
  }

  private void hang(CountDownLatch begun) {
    begun.countDown();
    try {
      gate.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private void hangTwo() throws InterruptedException {
    CountDownLatch begun = new CountDownLatch(2);
    pool.execute(() -> hang(begun));
    pool.execute(() -> hang(begun));
    assertThat(begun.await(60, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void waitingTasks_run_behindHungOnes() throws InterruptedException {
    for (int i = 0; i < 3; i++) {
      hangTwo();
      CountDownLatch ran = new CountDownLatch(10);
      for (int task = 0; task < 10; task++) {
        pool.execute(ran::countDown);
      }
      assertThat(ran.await(60, TimeUnit.SECONDS)).isTrue();
    }
  }

  @Test
  void taskOfAHungTask_runs() throws InterruptedException {
    CountDownLatch begun = new CountDownLatch(2);
    CountDownLatch ran = new CountDownLatch(2);
    for (int i = 0; i < 2; i++) {
      pool.execute(
          () -> {
            pool.execute(ran::countDown);
            hang(begun);
          });
    }
    assertThat(ran.await(60, TimeUnit.SECONDS)).isTrue();
  }

  /** Adds up the pauses that the watcher asks for, so the speed of the machine does not count. */
  @Test
  void manyHangingTasks_getTheirThreadsWithinASecondOfPauses() throws InterruptedException {
    int tasks = 32;
    CountDownLatch begun = new CountDownLatch(tasks);
    AtomicInteger threads = new AtomicInteger();
    AtomicLong paused = new AtomicLong();
    CountDownLatch submitted = new CountDownLatch(1);
    SteadyPool counted =
        new SteadyPool(
            Thread::new,
            () -> {
              threads.addAndGet(2);
              return new Workers(ForkJoinPool.defaultForkJoinWorkerThreadFactory, 2, true, 64);
            },
            nanos -> {
              await()
                  .atMost(Duration.ofMinutes(1))
                  .pollInterval(Duration.ofMillis(1))
                  .until(
                      () ->
                          submitted.getCount() == 0
                              && begun.getCount() <= Math.max(0, tasks - threads.get()));
              paused.addAndGet(begun.getCount() > 0 ? nanos : 0);
            });
    try {
      for (int i = 0; i < tasks; i++) {
        counted.execute(() -> hang(begun));
      }
      submitted.countDown();
      assertThat(begun.await(60, TimeUnit.SECONDS)).isTrue();
      assertThat(paused).hasValueLessThan(TimeUnit.SECONDS.toNanos(1));
    } finally {
      counted.shutdown();
    }
  }
}

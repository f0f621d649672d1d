package org.raftactors.internal.support.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;
import scala.concurrent.Promise;
import scala.jdk.javaapi.FutureConverters;

class ProcessEnvironmentTest {

  private static final Duration HOUR = Duration.ofHours(1);

  private final Manual process = new Manual();

  @Test
  void setup_replacesTheEnvironmentOfItsActorSystem() {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(), "replaced", ActorSystemSetup.create(process.asSetup()));
    try {
      assertThat(ProcessEnvironment.of(system)).isSameAs(process);
      assertThat(ProcessEnvironment.of(system.classicSystem())).isSameAs(process);
    } finally {
      system.terminate();
    }
  }

  @Test
  void tasksOfASystem_haveItsClassLoader_fromAnyThread() {
    ClassLoader own = new ClassLoader(getClass().getClassLoader()) {};
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "own", BootstrapSetup.create().withClassloader(own));
    try {
      ProcessEnvironment real = ProcessEnvironment.of(system);
      List<Consumer<Runnable>> ways =
          List.of(
              real.executor()::execute,
              real.delayed(Duration.ofMillis(1))::execute,
              task -> real.startThread("own", task),
              task -> runOnThreadOfTimer(real, task));

      for (Consumer<Runnable> way : ways) {
        CompletableFuture<ClassLoader> seen = new CompletableFuture<>();
        way.accept(() -> seen.complete(Thread.currentThread().getContextClassLoader()));
        assertThat(seen.join()).isSameAs(own);
      }
      assertThat(real.nextNumber()).isLessThan(ProcessEnvironment.real().nextNumber());
    } finally {
      system.terminate();
    }
  }

  /** A timer that has already ended runs its dependent on this thread, so another one is tried. */
  private static void runOnThreadOfTimer(ProcessEnvironment real, Runnable task) {
    Thread caller = Thread.currentThread();
    boolean hasRun = false;
    while (!hasRun) {
      hasRun =
          real.timer(1_000_000)
              .thenApply(
                  none -> {
                    boolean isOfTimer = !caller.equals(Thread.currentThread());
                    if (isOfTimer) {
                      task.run();
                    }
                    return isOfTimer;
                  })
              .join();
    }
  }

  @Test
  void environmentOfTheCaller_endsWithTheCall_whenItReturnsOrFails() {
    assertThat(process.call(ProcessEnvironment::ofCaller)).isSameAs(process);
    assertThatThrownBy(
            () ->
                process.call(
                    () -> {
                      throw new IOException("failed");
                    }))
        .isInstanceOf(IOException.class);
    assertThat(ProcessEnvironment.ofCaller()).isSameAs(ProcessEnvironment.real());
  }

  @Test
  void timeouts_takeEffectWithTheirTimers() {
    CompletableFuture<String> failing = process.orTimeout(new CompletableFuture<>(), HOUR);
    CompletableFuture<String> completing =
        process.completeOnTimeout(new CompletableFuture<>(), "late", HOUR);
    assertThat(failing).isNotDone();
    assertThat(completing).isNotDone();

    process.fireTimers();

    assertThatThrownBy(failing::join).hasCauseInstanceOf(TimeoutException.class);
    assertThat(completing).isCompletedWithValue("late");
  }

  @Test
  void timeout_releasesItsTimer_whenTheFutureCompletes() {
    process.orTimeout(new CompletableFuture<String>(), HOUR).complete("early");

    assertThat(process.timers).singleElement().matches(CompletableFuture::isDone);
  }

  @Test
  void get_leavesTheFutureOpen_whenItTimesOut() {
    CompletableFuture<String> future = new CompletableFuture<>();

    assertThatThrownBy(() -> process.get(future, HOUR)).isInstanceOf(TimeoutException.class);
    assertThat(future).isNotDone();
  }

  @Test
  void join_ignoresAnInterruptAndKeepsIt() {
    ProcessEnvironment real = ProcessEnvironment.real();
    CompletableFuture<String> future =
        real.completeOnTimeout(new CompletableFuture<>(), "done", Duration.ofMillis(10));
    Thread.currentThread().interrupt();

    String result = real.join(future);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(result).isEqualTo("done");
  }

  @Test
  void uuids_followFromTheSeedAndHaveTheUsualForm() {
    UUID uuid = process.randomUuid();

    assertThat(uuid).isEqualTo(new Manual().randomUuid()).isNotEqualTo(process.randomUuid());
    assertThat(uuid.version()).isEqualTo(4);
    assertThat(uuid.variant()).isEqualTo(2);
  }

  @Test
  void plainCopyOfAScalaFuture_runsDependentsOnTheCompletingThread() {
    Promise<String> promise = Promise.apply();
    CompletableFuture<Thread> thread =
        Stages.plain(FutureConverters.asJava(promise.future()))
            .thenApply(result -> Thread.currentThread());

    promise.success("answer");

    assertThat(thread).isCompletedWithValue(Thread.currentThread());
  }

  /** Fires its timers when the test says so, or when a thread blocks. */
  private static final class Manual extends ProcessEnvironment {
    private final List<CompletableFuture<Void>> timers = new ArrayList<>();
    private final Random random = new Random(1);

    void fireTimers() {
      timers.forEach(timer -> timer.complete(null));
    }

    @Override
    public CompletableFuture<Void> timer(long delayNanos) {
      CompletableFuture<Void> timer = new CompletableFuture<>();
      timers.add(timer);
      return timer;
    }

    @Override
    protected void block(CompletableFuture<?> future) {
      fireTimers();
    }

    @Override
    public long nanoTime() {
      return 0;
    }

    @Override
    public long currentTimeMillis() {
      return 0;
    }

    @Override
    public RandomGenerator random() {
      return random;
    }

    @Override
    public RandomGenerator secureRandom() {
      return random;
    }

    @Override
    public Runnable startThread(String name, Runnable work) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Executor executor() {
      return Runnable::run;
    }

    @Override
    public Path path(String path) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long maxHeapBytes() {
      return 1 << 30;
    }

    @Override
    public ActorSystem<Void> newActorSystem(String name, Config config) {
      throw new UnsupportedOperationException();
    }
  }

  @Test
  void timersAndTasks_run_whileTheApplicationBlocksTheCommonPool() throws InterruptedException {
    int threads = ForkJoinPool.getCommonPoolParallelism();
    CountDownLatch blocked = new CountDownLatch(threads);
    Semaphore release = new Semaphore(0);
    try {
      for (int i = 0; i < threads; i++) {
        ForkJoinPool.commonPool()
            .execute(
                () -> {
                  blocked.countDown();
                  release.acquireUninterruptibly();
                });
      }
      assertThat(blocked.await(60, TimeUnit.SECONDS)).isTrue();

      ProcessEnvironment real = ProcessEnvironment.real();
      assertThat(real.timer(1).thenRunAsync(() -> {}, real.executor()))
          .succeedsWithin(Duration.ofSeconds(60));
    } finally {
      release.release(threads);
    }
  }
}

package org.raftactors.internal.support.process;

import com.sun.management.ThreadMXBean;
import com.typesafe.config.Config;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/** The environment of this JVM, and the only implementation outside of simulations. */
final class RealProcess extends ProcessEnvironment {

  static final RealProcess INSTANCE = new RealProcess();

  private final RandomGenerator random = () -> ThreadLocalRandom.current().nextLong();
  private final RandomGenerator secureRandom = new SecureRandom();

  /**
   * The application may block the common pool, which can have a single thread. Idle threads end.
   */
  private static final Executor POOL =
      new ForkJoinPool(
          Math.max(8, Runtime.getRuntime().availableProcessors()),
          pool ->
              Threads.withoutLocals(
                  () -> ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool)),
          null,
          /* asyncMode= */ true);

  /** The JDK's own timer keeps the thread-local values of whoever has used it first. */
  private static final ScheduledExecutorService TIMER = Threads.timer("raft-timer");

  /** Loads the JVM's management classes only if they are needed. */
  private static final class Allocations {
    static final LongSupplier COUNTER = find();

    private static LongSupplier find() {
      try {
        if (ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads
            && threads.isThreadAllocatedMemorySupported()) {
          return threads::getCurrentThreadAllocatedBytes;
        }
      } catch (LinkageError e) {
        // The runtime image lacks the module jdk.management.
      }
      return () -> 0;
    }
  }

  /** The context of all tasks, or null without an actor system. */
  private final @Nullable ThreadContext context;

  private RealProcess() {
    context = null;
  }

  /** Makes the view of an actor system, whose tasks and timers get its class loader. */
  RealProcess(ClassLoader classes) {
    super(INSTANCE);
    context = new ThreadContext(classes, Map.of(), ThreadContext.SAME_TRACE);
  }

  private Runnable inContext(Runnable task) {
    ThreadContext known = context;
    return known == null ? task : () -> known.run(task);
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public long currentTimeMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public Instant now() {
    return Instant.now();
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public RandomGenerator secureRandom() {
    return secureRandom;
  }

  @Override
  public UUID randomUuid() {
    return UUID.randomUUID();
  }

  @Override
  @SuppressWarnings("NullAway") // null is the only value of Void
  public CompletableFuture<Void> timer(long delayNanos) {
    CompletableFuture<Void> timer = new CompletableFuture<>();
    var due =
        TIMER.schedule(inContext(() -> timer.complete(null)), delayNanos, TimeUnit.NANOSECONDS);
    var unused = timer.whenComplete((none, failure) -> due.cancel(false));
    return timer;
  }

  @Override
  public Runnable startThread(String name, Runnable work) {
    Thread thread = Threads.daemon(name, inContext(work));
    thread.start();
    return thread::interrupt;
  }

  @Override
  public Executor executor() {
    return task -> POOL.execute(inContext(task));
  }

  @Override
  protected void block(CompletableFuture<?> future) throws InterruptedException {
    try {
      future.get();
    } catch (ExecutionException | CancellationException e) {
      // The future is done, and the caller reads its outcome.
    }
  }

  @Override
  public Path path(String path) {
    return Path.of(path);
  }

  @Override
  public Path createTempFile(Path directory, String prefix, String suffix) throws IOException {
    return Files.createTempFile(directory, prefix, suffix);
  }

  @Override
  public <T> Set<T> newConcurrentSet() {
    return ConcurrentHashMap.newKeySet();
  }

  @Override
  public <T> Set<T> newWeakSet() {
    return Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
  }

  @Override
  public long maxHeapBytes() {
    return Runtime.getRuntime().maxMemory();
  }

  @Override
  public long allocatedBytes() {
    return Allocations.COUNTER.getAsLong();
  }

  @Override
  public ActorSystem<Void> newActorSystem(String name, Config config) {
    return ActorSystem.create(Behaviors.empty(), name, config);
  }
}

package org.raftactors.internal.support.process;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Internal, and not part of the API. Supplies everything that the runtime takes from its process
 * and that differs from run to run, so that a simulation can run real nodes from a seed.
 *
 * <p>A simulation implements the abstract methods, and passes {@link #asSetup()} to each actor
 * system of the simulated process. Every other actor system uses {@link #real()} with its own class
 * loader. Keep the environment in a final field instead of looking it up for each request. All
 * methods are thread-safe.
 */
public abstract class ProcessEnvironment implements Extension {

  /** Work for {@link #call}. */
  @FunctionalInterface
  public interface Task<T extends @Nullable Object, E extends Exception> {
    /** Does the work. */
    T call() throws E;
  }

  private static final class Replacement extends Setup {
    private final ProcessEnvironment environment;

    private Replacement(ProcessEnvironment environment) {
      this.environment = environment;
    }
  }

  private static final class Id extends AbstractExtensionId<ProcessEnvironment> {
    @Override
    public ProcessEnvironment createExtension(ExtendedActorSystem system) {
      return system
          .settings()
          .setup()
          .get(Replacement.class)
          .map(replacement -> replacement.environment)
          .orElseGet(() -> new RealProcess(system.dynamicAccess().classLoader()));
    }
  }

  private static final Id ID = new Id();
  private static final ThreadLocal<ProcessEnvironment> OF_CALLER =
      ThreadLocal.withInitial(ProcessEnvironment::real);

  /** Ends a timer early. Cancelling would record a stack trace each time. */
  @SuppressWarnings("StaticAssignmentOfThrowable")
  private static final CompletionException RELEASED =
      new CompletionException("the timer is no longer needed", null);

  private final Map<Class<?>, Object> shared;
  private final AtomicLong numbers;

  /** Creates the environment of a process that has just started. */
  protected ProcessEnvironment() {
    shared = new ConcurrentHashMap<>();
    numbers = new AtomicLong();
  }

  /** Creates another view of a process. */
  ProcessEnvironment(ProcessEnvironment process) {
    shared = process.shared;
    numbers = process.numbers;
  }

  /** Returns the environment of a typed or classic actor system. */
  public static ProcessEnvironment of(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /**
   * Returns the environment for a public entry point that has no actor system, such as a recovery
   * or the inspection of a stopped node. It is {@link #real()} except within {@link #call}. The
   * entry point reads it once, and passes it on.
   */
  public static ProcessEnvironment ofCaller() {
    return OF_CALLER.get();
  }

  /** Returns the environment of this JVM. */
  public static ProcessEnvironment real() {
    return RealProcess.INSTANCE;
  }

  /** Returns the part of an {@code ActorSystemSetup} that makes a system use this environment. */
  public final Setup asSetup() {
    return new Replacement(this);
  }

  /** Runs a task on this thread, during which {@link #ofCaller()} returns this environment. */
  public final <T extends @Nullable Object, E extends Exception> T call(Task<T, E> task) throws E {
    ProcessEnvironment before = OF_CALLER.get();
    OF_CALLER.set(this);
    try {
      return task.call();
    } finally {
      OF_CALLER.set(before);
    }
  }

  /** Reads the monotonic clock. As with {@link System#nanoTime}, only differences have meaning. */
  public abstract long nanoTime();

  /** Reads the wall clock, in milliseconds since 1970. */
  public abstract long currentTimeMillis();

  /** Returns a fast generator that all threads may share. Its numbers are not secret. */
  public abstract RandomGenerator random();

  /** Returns a generator for ids that must be unique among all processes and hard to guess. */
  public abstract RandomGenerator secureRandom();

  /**
   * Returns a future that completes after a delay, which may be zero or negative. Completing or
   * cancelling the future releases the timer. Its dependents run on the thread of the timer, and
   * must not block.
   */
  public abstract CompletableFuture<Void> timer(long delayNanos);

  /** Returns the executor for short tasks that would otherwise run in the common pool. */
  public abstract Executor executor();

  /** Starts work that blocks on a daemon thread, and returns the code that interrupts the work. */
  public abstract Runnable startThread(String name, Runnable work);

  /** Blocks the calling thread until the future is done, whether or not it has failed. */
  protected abstract void block(CompletableFuture<?> future) throws InterruptedException;

  /** Converts text to a path of the file system of this process, as {@link Path#of} does. */
  public abstract Path path(String path);

  /** Returns the largest size that the heap can have, in bytes. */
  public abstract long maxHeapBytes();

  /**
   * Returns the bytes that the calling thread has allocated on the heap so far. It never changes in
   * a simulation, or if the JVM does not count them.
   */
  public long allocatedBytes() {
    return 0;
  }

  /** Starts a further actor system without user actors, which has this environment. */
  public abstract ActorSystem<Void> newActorSystem(String name, Config config);

  /** Reads the wall clock. */
  public Instant now() {
    return Instant.ofEpochMilli(currentTimeMillis());
  }

  /** Returns a random UUID of version 4, drawn from {@link #secureRandom()}. */
  public UUID randomUuid() {
    RandomGenerator random = secureRandom();
    long high = (random.nextLong() & ~0xf000L) | 0x4000L;
    long low = (random.nextLong() >>> 2) | Long.MIN_VALUE;
    return new UUID(high, low);
  }

  /** Creates an empty file with a new name, as {@link Files#createTempFile} does. */
  public Path createTempFile(Path directory, String prefix, String suffix) throws IOException {
    String unique = Long.toUnsignedString(secureRandom().nextLong());
    return Files.createFile(directory.resolve(prefix + unique + suffix));
  }

  /**
   * Returns a thread-safe set for elements that are hashed by identity. In a simulation it keeps
   * the order of insertion, since identity hashes differ from run to run.
   */
  public <T> Set<T> newConcurrentSet() {
    return new CopyOnWriteArraySet<>();
  }

  /**
   * Returns a thread-safe set that may drop elements which nothing else refers to. Iterate over a
   * copy of it. In a simulation it keeps every element, and the order of insertion, so that no run
   * depends on the garbage collector.
   */
  public <T> Set<T> newWeakSet() {
    return newConcurrentSet();
  }

  /** Returns a positive number that this process has not used before, for unique names. */
  public final long nextNumber() {
    return numbers.incrementAndGet();
  }

  /**
   * Returns the one instance of a type that all actor systems of this process share. This takes the
   * place of a static field. The first caller creates the instance, so a simulation can put its own
   * instance here before it starts an actor system. If two first callers race, one instance is
   * dropped.
   */
  public final <T> T shared(Class<T> type, Supplier<? extends T> create) {
    Object known = shared.get(type);
    if (known == null) {
      // Not computeIfAbsent, since the supplier may ask for another shared instance.
      T created = create.get();
      known = shared.putIfAbsent(type, created);
      if (known == null) {
        return created;
      }
    }
    return type.cast(known);
  }

  /** Returns an executor that passes each task to {@link #executor()} after a delay. */
  public final Executor delayed(Duration delay) {
    return delayed(delay, executor());
  }

  /** Returns an executor that passes each task to another executor after a delay. */
  public final Executor delayed(Duration delay, Executor executor) {
    long nanos = TimeUnit.NANOSECONDS.convert(delay);
    return task -> {
      var unused = timer(nanos).thenRun(() -> executor.execute(task));
    };
  }

  /** Fails the future with a {@link TimeoutException} unless it is done in time, and returns it. */
  public final <T extends @Nullable Object> CompletableFuture<T> orTimeout(
      CompletableFuture<T> future, Duration timeout) {
    unlessDone(future, timeout, () -> future.completeExceptionally(new TimeoutException()));
    return future;
  }

  /** Completes the future with a value unless it is done in time, and returns it. */
  public final <T extends @Nullable Object> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, T value, Duration timeout) {
    unlessDone(future, timeout, () -> future.complete(value));
    return future;
  }

  private void unlessDone(CompletableFuture<?> future, Duration timeout, Runnable action) {
    if (!future.isDone()) {
      CompletableFuture<Void> timer = timer(TimeUnit.NANOSECONDS.convert(timeout));
      var unusedAction = timer.thenRun(action);
      // The executor is named, since a future from Pekko would choose the common pool.
      var unusedRelease =
          future.whenCompleteAsync(
              (result, failure) -> timer.completeExceptionally(RELEASED), Runnable::run);
    }
  }

  /** Blocks until the stage is done, and returns or throws as {@link CompletableFuture#join}. */
  public final <T extends @Nullable Object> T join(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    boolean interrupted = false;
    while (!future.isDone()) {
      try {
        block(future);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return future.join();
  }

  /** Blocks until the stage is done, as {@link CompletableFuture#get(long, TimeUnit)} does. */
  public final <T extends @Nullable Object> T get(CompletionStage<T> stage, Duration timeout)
      throws InterruptedException, ExecutionException, TimeoutException {
    CompletableFuture<T> future = stage.toCompletableFuture();
    if (!await(future, timeout)) {
      throw new TimeoutException();
    }
    return future.get();
  }

  /** Blocks until the future is done or the timeout has passed, and returns whether it is done. */
  public final boolean await(CompletableFuture<?> future, Duration timeout)
      throws InterruptedException {
    if (!future.isDone()) {
      CompletableFuture<Void> timer = timer(TimeUnit.NANOSECONDS.convert(timeout));
      try {
        block(CompletableFuture.anyOf(future, timer));
      } finally {
        timer.completeExceptionally(RELEASED);
      }
    }
    return future.isDone();
  }

  /** Blocks the calling thread for a while. */
  public final void sleep(Duration duration) throws InterruptedException {
    await(new CompletableFuture<Void>(), duration);
  }
}

package org.raftactors.internal.support.process;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.ExecutionContextExecutor;

/**
 * The clock of an actor system that runs with the {@code ManualTime} of Pekko's testkit. Other
 * actor systems have none. Thread-safe; nothing is durable.
 *
 * <p>It gives the times that the application sees: log time, the lives of ids, and the timeouts and
 * pauses of calls. Elections, heartbeats and the watches on disks stay in real time. So a write
 * needs no move of this clock, and a move looks like neither a suspension nor a stall.
 *
 * <p>Pekko runs each due task on the test's thread, within {@code timePasses}, so a task that
 * blocks holds the clock. Such tasks wait for the {@link PendingWork} before the clock moves, and
 * after each timer. That work therefore takes no time by this clock.
 */
public final class TestClock {

  private static final String SCHEDULER = "org.apache.pekko.testkit.ExplicitlyTriggeredScheduler";
  private static final long MILLI = 1_000_000;

  private record Found(@Nullable TestClock clock) implements Extension {}

  private static final AbstractExtensionId<Found> ID =
      new AbstractExtensionId<>() {
        @Override
        public Found createExtension(ExtendedActorSystem system) {
          boolean isManual = system.scheduler().getClass().getName().equals(SCHEDULER);
          return new Found(isManual ? new TestClock(system) : null);
        }
      };

  /** A timer that runs its task when the future completes. */
  public record Timer(CompletableFuture<Void> due) implements Cancellable {
    @Override
    public boolean cancel() {
      return !due.isDone() && due.cancel(false);
    }

    @Override
    public boolean isCancelled() {
      return due.isCancelled();
    }
  }

  private final ActorSystem system;
  private final ProcessEnvironment process;
  private final PendingWork work;
  private final long startMillis;
  private final AtomicLong passedMillis = new AtomicLong();
  private final AtomicBoolean willHold = new AtomicBoolean();
  private volatile boolean holds;

  private TestClock(ActorSystem system) {
    this.system = system;
    this.process = ProcessEnvironment.of(system);
    this.work = new PendingWork(process, this::holdAtNextMove);
    this.startMillis = process.currentTimeMillis() - schedulerMillis();
  }

  /** Returns null unless the actor system has manual time. */
  public static @Nullable TestClock of(ClassicActorSystemProvider system) {
    return ID.get(system).clock();
  }

  /** Runs a task after a delay in real time, even if there is a test clock. */
  public static Cancellable inRealTime(
      ActorSystem system, Duration delay, Runnable task, ExecutionContextExecutor executor) {
    TestClock clock = of(system);
    return clock == null
        ? system.scheduler().scheduleOnce(delay, task, executor)
        : clock.realTimer(delay, task, executor);
  }

  /** Sends an actor a message after a delay in real time, even if there is a test clock. */
  public static <T> Cancellable remindInRealTime(ActorContext<T> actor, Duration delay, T message) {
    TestClock clock = of(actor.getSystem());
    ActorRef<T> self = actor.getSelf();
    return clock == null
        ? actor.scheduleOnce(delay, self, message)
        : clock.realTimer(delay, () -> self.tell(message), Runnable::run);
  }

  /** The same, but a test clock alone counts. It then waits until the message is handled. */
  public static <T> Cancellable remindInTestTime(ActorContext<T> actor, Duration delay, T message) {
    TestClock clock = of(actor.getSystem());
    ActorRef<T> self = actor.getSelf();
    if (clock == null) {
      return actor.scheduleOnce(delay, self, message);
    }
    return clock.after(
        delay,
        () -> {
          self.tell(message);
          clock.work.mayHaveBegun();
        });
  }

  /** Notes for a test clock, if there is one, whether a worker has {@link PendingWork}. */
  public static void note(@Nullable TestClock clock, Object worker, boolean isBusy) {
    if (clock != null) {
      clock.work.note(worker, isBusy);
    }
  }

  /** Has a test clock, if there is one, look for {@link PendingWork} before it moves. */
  public static void noteChange(@Nullable TestClock clock) {
    if (clock != null) {
      clock.work.mayHaveBegun();
    }
  }

  /** The library does not depend on Pekko's testkit. */
  private long schedulerMillis() {
    Scheduler scheduler = system.scheduler();
    try {
      return (Long) scheduler.getClass().getMethod("currentTimeMs").invoke(scheduler);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot read the time of " + SCHEDULER, e);
    }
  }

  /** Returns the time that the test has let pass. Pekko's own reading can go back for a moment. */
  public long nanos() {
    long millis = schedulerMillis() - (holds ? 1 : 0);
    return MILLI * passedMillis.accumulateAndGet(millis, Math::max);
  }

  /** Returns the time of day, which begins at the real one. */
  public long wallClockMillis() {
    return startMillis + nanos() / MILLI;
  }

  public PendingWork work() {
    return work;
  }

  /** Runs a short task on the test's thread once the test has let a delay pass. */
  public Cancellable after(Duration delay, Runnable task) {
    long dueMillis = nanos() / MILLI + delay.plusNanos(MILLI - 1).toMillis();
    return onTestThread(
        dueMillis - schedulerMillis(),
        () -> {
          task.run();
          work.await();
        });
  }

  /** Runs a task after a delay in real time, unless the actor system has ended. */
  public Timer realTimer(Duration delay, Runnable task, Executor executor) {
    CompletableFuture<Void> due = process.timer(TimeUnit.NANOSECONDS.convert(delay));
    if (system.whenTerminated().isCompleted()) {
      due.cancel(false);
    }
    var unused = due.thenRunAsync(task, executor);
    return new Timer(due);
  }

  /**
   * The same, but earlier if the test lets the delay pass. A task that always sets its next timer
   * must not use this, or it would run for each period of a long move.
   */
  public Cancellable atLatest(Duration delay, Runnable task, Executor executor) {
    Timer timer = realTimer(delay, task, executor);
    Cancellable manual =
        onTestThread(delay.plusNanos(MILLI - 1).toMillis(), () -> timer.due.complete(null));
    var unused = timer.due.whenComplete((none, cancelled) -> manual.cancel());
    return timer;
  }

  /**
   * The task is due a millisecond later, which the clock does not show meanwhile. Pekko would run a
   * task that is due now on any thread that schedules something without a delay.
   */
  private void holdAtNextMove() {
    if (willHold.compareAndSet(false, true)) {
      onTestThread(
          1,
          () -> {
            holds = true;
            willHold.set(false);
            work.await();
            holds = false;
          });
    }
  }

  /** Such a thread would also run the present task again. So no delay here is zero. */
  private Cancellable onTestThread(long millis, Runnable task) {
    AtomicBoolean hasRun = new AtomicBoolean();
    Runnable once =
        () -> {
          if (!hasRun.getAndSet(true)) {
            task.run();
          }
        };
    Duration delay = millis > 0 ? Duration.ofMillis(millis) : Duration.ofNanos(1);
    return system
        .scheduler()
        .scheduleOnce(delay, once, ExecutionContext.fromExecutor(Runnable::run));
  }
}

package org.raftactors.cluster.dispatcher;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.raftactors.internal.support.loop.Loops;

/**
 * The executor of the node's dispatcher. It runs tasks on {@link Loops}, and protects the loops
 * from tasks that take long. A watcher gives a loop to a new thread if two looks in a row find it
 * in the same turn.
 *
 * <p>Tasks that run code of the application are passed on to a pool if they are {@link SlowTasks},
 * or if their loop has no thread to spare. Replicas never go there, because their heartbeats would
 * wait for the slow and hanging state machines.
 *
 * <p>A hanging disk stops the state machines of many partitions at once, and each of them stops a
 * loop again. So after a rescue, the watcher looks every millisecond at first.
 *
 * <p>Each call of a state machine that hangs keeps a thread, and a loop replaces up to 128 such
 * threads. If more calls hang, the node's other state machines can stop too, until a call returns.
 * The replicas still send heartbeats, vote and store their logs, and they hand over their
 * leaderships after {@code apply-stall-timeout}.
 */
final class LoopPool extends AbstractExecutorService {

  private static final long LOOK_EVERY = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long LOOK_AFTER_RESCUE = TimeUnit.MILLISECONDS.toNanos(1);

  private static final ThreadLocal<Boolean> IN_APPLICATION = ThreadLocal.withInitial(() -> false);

  private final Loops loops;
  private final ExecutorService pool;
  private final Predicate<Runnable> isOfApplication;
  private final SlowTasks slow = new SlowTasks();
  private volatile boolean shutdown;

  /** Starts the watcher. The loops and the pool end with this executor. */
  LoopPool(
      Loops loops,
      ExecutorService pool,
      ThreadFactory threads,
      Predicate<Runnable> isOfApplication) {
    this.loops = loops;
    this.pool = pool;
    this.isOfApplication = isOfApplication;
    threads.newThread(this::watch).start();
  }

  /** Tells whether the calling thread is running a task of the application. */
  static boolean isCalledByApplication() {
    return IN_APPLICATION.get();
  }

  private void watch() {
    long pause = LOOK_EVERY;
    while (!awaitEndOfLoops(pause)) {
      if (loops.rescue()) {
        pause = LOOK_AFTER_RESCUE;
      } else {
        pause = loops.hasHangingTurns() ? Math.min(2 * pause, LOOK_EVERY) : LOOK_EVERY;
        slow.forgetIdle(System.nanoTime());
      }
    }
    pool.shutdown(); // last, because the loops pass tasks to it
  }

  private boolean awaitEndOfLoops(long nanos) {
    try {
      return loops.awaitEnd(nanos);
    } catch (InterruptedException e) {
      return false; // The loops need their watcher for as long as they run.
    }
  }

  @Override
  public void execute(Runnable task) {
    int hash = System.identityHashCode(task);
    if (isOfApplication.test(task)) {
      loops.executeForApplication(hash, () -> turn(task));
    } else {
      loops.execute(hash, task);
    }
  }

  /** Chooses the place only now, because a mailbox submits itself before its turn is counted. */
  private void turn(Runnable task) {
    if (slow.isSlow(task) || Loops.isOnLastThread()) {
      long passedAt = System.nanoTime();
      pool.execute(() -> runAndCount(task, System.nanoTime() - passedAt));
    } else {
      runAndCount(task, 0);
    }
  }

  private void runAndCount(Runnable task, long waitedNanos) {
    long began = System.nanoTime();
    IN_APPLICATION.set(true);
    try {
      task.run();
    } finally {
      IN_APPLICATION.set(false);
    }
    long now = System.nanoTime();
    slow.ran(task, waitedNanos, now - began, now);
  }

  @Override
  public void shutdown() {
    shutdown = true;
    loops.stop();
  }

  /** Drops and interrupts nothing. Pekko shuts an executor down only when it has no tasks. */
  @Override
  public List<Runnable> shutdownNow() {
    shutdown();
    return List.of();
  }

  @Override
  public boolean isShutdown() {
    return shutdown;
  }

  @Override
  public boolean isTerminated() {
    return pool.isTerminated();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return pool.awaitTermination(timeout, unit);
  }
}

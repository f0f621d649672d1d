package org.raftactors.testkit.internal.actors;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.process.Threads;

/**
 * A task that may be interrupted by everything else, as those of real threads are. It has a thread
 * of its own, which runs only while the thread of the simulation waits for it: so its slices have
 * one order, which the seed decides.
 *
 * <p>States: running; pausing, until it is told to {@linkplain #goOn go on}; over. One whose
 * process was killed stays where it is until the end of the run, and is unwound then.
 *
 * <p>Internal: it is public only for the simulation of whole nodes.
 */
public final class SlicedTask {

  /** Unwinds a task whose process is gone. Nobody sees what that does. */
  private static final class Killed extends Error {
    private static final long serialVersionUID = 1L;

    private Killed() {
      super("the process of this task is gone", null, false, false);
    }
  }

  private static final ThreadLocal<@Nullable SlicedTask> CURRENT = new ThreadLocal<>();

  private static final ExecutorService THREADS =
      Executors.newCachedThreadPool(task -> Threads.daemon("simulated-blocking-thread", task));

  private final EventLoop loop;
  private final Runnable task;
  private final Executor thread;
  private final Consumer<SlicedTask> onPause;
  private final Semaphore taskMayRun = new Semaphore(0);
  private final Semaphore loopMayRun = new Semaphore(0);
  private boolean begun;
  private @Nullable Throwable thrown;
  private boolean killed;
  private boolean over;

  /**
   * A task that has not begun.
   *
   * @param thread runs what follows a pause, unless the process is gone
   * @param onPause has it go on later
   */
  public SlicedTask(EventLoop loop, Runnable task, Executor thread, Consumer<SlicedTask> onPause) {
    this.loop = loop;
    this.task = task;
    this.thread = thread;
    this.onPause = onPause;
  }

  /** The task that this thread runs, null if it cannot pause, or will not any more. */
  public static @Nullable SlicedTask current() {
    SlicedTask current = CURRENT.get();
    return current == null || current.killed ? null : current;
  }

  /** Lets everything else go on. On the thread of this task. */
  void pause() {
    pause(onPause);
  }

  /** The same until somebody else has it {@linkplain #goOnLater go on}. */
  public void pause(Consumer<SlicedTask> until) {
    until.accept(this);
    loopMayRun.release();
    awaitTurn();
    if (killed) {
      throw new Killed();
    }
  }

  private void awaitTurn() {
    taskMayRun.acquireUninterruptibly();
    loop.lendTo(Thread.currentThread());
  }

  /** Tells whether the task has ended. */
  public boolean isOver() {
    return over;
  }

  /** Goes on when its turn comes. */
  public void goOnLater() {
    thread.execute(this::goOn);
  }

  /** Runs until it pauses or ends. On the thread of the simulation. */
  public void goOn() {
    if (!begun) {
      begun = true;
      THREADS.execute(this::run);
    }
    taskMayRun.release();
    loopMayRun.acquireUninterruptibly();
    loop.lendTo(null);
    if (thrown instanceof Error error) {
      throw error;
    } else if (thrown instanceof RuntimeException exception) {
      throw exception;
    }
  }

  private void run() {
    awaitTurn();
    CURRENT.set(this);
    try {
      task.run();
    } catch (Killed e) {
      // As intended.
    } catch (RuntimeException | Error e) {
      thrown = e;
    } finally {
      CURRENT.remove();
      over = true;
      loopMayRun.release();
    }
  }

  /** The run is over, and nobody looks any more. */
  public void unwind() {
    if (!over) {
      killed = true;
      goOn();
    }
  }
}

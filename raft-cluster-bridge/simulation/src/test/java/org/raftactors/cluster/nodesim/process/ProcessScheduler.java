package org.raftactors.cluster.nodesim.process;

import com.typesafe.config.Config;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.event.LoggingAdapter;
import org.raftactors.testkit.internal.actors.LaneExecutor;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * Pekko's scheduler on the clock of a simulated machine. Like the real scheduler, it fires only at
 * its ticks, and refuses a delay that does not fit its wheel.
 */
public final class ProcessScheduler extends AbstractScheduler {

  /** Replaces the threads of a dispatcher with tasks of the simulated process. */
  public static final class Threads extends ExecutorServiceConfigurator {
    private final Executor executor;

    /** Called by Pekko. */
    public Threads(Config config, DispatcherPrerequisites prerequisites) {
      super(config, prerequisites);
      SimulatedProcess process = ((ProcessScheduler) prerequisites.scheduler()).process;
      executor = config.getBoolean("may-block") ? process::executeBlocking : process;
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
      return () -> new LaneExecutor(executor);
    }
  }

  private final class Task implements Cancellable {
    private final Runnable runnable;
    private final ExecutionContext executor;
    private final long interval;
    private SimulatedProcess.Timer timer;
    private boolean cancelled;

    private Task(long delay, long interval, Runnable runnable, ExecutionContext executor) {
      this.runnable = runnable;
      this.executor = executor;
      this.interval = interval;
      this.timer = process.after(untilTick(delay), this::fire);
    }

    private void fire() {
      if (interval > 0) {
        timer = process.after(untilTick(interval - tick / 2), this::fire);
      }
      executor.execute(runnable);
    }

    @Override
    public boolean cancel() {
      boolean pending = timer.cancel();
      cancelled |= pending;
      return pending;
    }

    @Override
    public boolean isCancelled() {
      return cancelled;
    }
  }

  private final SimulatedProcess process = SimulatedSystems.starting().process();
  private final long tick;

  /** Called by Pekko. */
  public ProcessScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
    tick = config.getDuration("pekko.scheduler.tick-duration").toNanos();
  }

  private long untilTick(long delay) {
    if (delay / tick > Integer.MAX_VALUE) {
      throw new IllegalArgumentException("a task is scheduled too far in the future: " + delay);
    }
    return delay <= 0 ? 0 : delay + Math.floorMod(-(process.nanoTime() + delay), tick);
  }

  @Override
  public Cancellable scheduleOnce(FiniteDuration delay, Runnable task, ExecutionContext executor) {
    return new Task(delay.toNanos(), 0, task, executor);
  }

  @Override
  @SuppressWarnings("deprecation") // Pekko's own scheduleAtFixedRate ends here
  public Cancellable schedule(
      FiniteDuration delay, FiniteDuration interval, Runnable task, ExecutionContext executor) {
    return new Task(delay.toNanos(), Math.max(tick, interval.toNanos()), task, executor);
  }

  @Override
  public double maxFrequency() {
    return 1e9 / tick;
  }
}

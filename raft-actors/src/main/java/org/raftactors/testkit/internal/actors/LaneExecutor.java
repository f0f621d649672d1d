package org.raftactors.testkit.internal.actors;

import com.typesafe.config.Config;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;

/**
 * Replaces the threads of a dispatcher of the simulated system: its tasks wait in the event loop,
 * on a lane that has the dispatcher's name and can be paused.
 *
 * <p>Internal: it is public only for the simulation of whole nodes.
 */
public final class LaneExecutor extends AbstractExecutorService {

  /** Made by Pekko, to make the executor. */
  public static final class Configurator extends ExecutorServiceConfigurator {
    private final EventLoop loop;

    /**
     * Called by Pekko.
     *
     * @param config of the dispatcher
     * @param prerequisites know the scheduler and so the simulation
     */
    public Configurator(Config config, DispatcherPrerequisites prerequisites) {
      super(config, prerequisites);
      this.loop = ((VirtualScheduler) prerequisites.scheduler()).loop();
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
      return () -> new LaneExecutor(task -> loop.execute(id, task));
    }
  }

  private final Executor lane;
  private boolean shutdown;

  /** Creates an executor that passes its tasks to a lane. */
  public LaneExecutor(Executor lane) {
    this.lane = lane;
  }

  @Override
  public void execute(Runnable command) {
    lane.execute(command);
  }

  @Override
  public void shutdown() {
    shutdown = true;
  }

  @Override
  public List<Runnable> shutdownNow() {
    shutdown = true;
    return List.of();
  }

  @Override
  public boolean isShutdown() {
    return shutdown;
  }

  @Override
  public boolean isTerminated() {
    return shutdown;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return shutdown;
  }
}

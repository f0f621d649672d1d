package org.raftactors.testkit.internal.actors;

import com.typesafe.config.Config;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;

/**
 * Makes the dispatcher of state machines that block: some of its tasks can pause in the middle,
 * while the replica and the rest of its process go on. They stand still with their process.
 */
public final class MachineExecutor extends ExecutorServiceConfigurator {

  private static final double PAUSING = 0.1;

  private final EventLoop loop;
  private final Disks disks;

  /**
   * Called by Pekko.
   *
   * @param config of the dispatcher
   * @param prerequisites know the scheduler and so the simulation
   */
  public MachineExecutor(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
    VirtualScheduler scheduler = (VirtualScheduler) prerequisites.scheduler();
    this.loop = scheduler.loop();
    this.disks = scheduler.disks();
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
    String lane = SimulatedSystem.laneOfMachines(id);
    return () -> new LaneExecutor(task -> loop.execute(lane, () -> run(lane, task)));
  }

  private void run(String lane, Runnable task) {
    if (disks.chance(PAUSING)) {
      new SlicedTask(loop, task, slice -> loop.execute(lane, slice), SlicedTask::goOnLater).goOn();
    } else {
      task.run();
    }
  }
}

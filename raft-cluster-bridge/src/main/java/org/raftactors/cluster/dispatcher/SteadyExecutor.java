package org.raftactors.cluster.dispatcher;

import com.typesafe.config.Config;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.RootActorPath;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.raftactors.cluster.internal.support.pekko.Internals;
import org.raftactors.cluster.internal.support.settings.NodePlugins;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.internal.support.loop.Loops;
import org.raftactors.internal.support.process.Threads;

/**
 * The executor of a dispatcher whose other actors go on while some hang in a call. Named in the
 * configuration, and configured by {@code fork-join-executor} as Pekko's executor of that name. The
 * node's dispatcher gets a {@link LoopPool}, and any other dispatcher a {@link SteadyPool}.
 */
public final class SteadyExecutor extends ExecutorServiceConfigurator {

  /** The names that {@code PartitionParent} gives the actors of state machines begin with this. */
  private static final String STATE_MACHINE = "state-machine-";

  private final Config config;
  private final ActorSystem.Settings system;

  /**
   * Made by Pekko.
   *
   * @param config of the dispatcher
   * @param prerequisites of the dispatcher
   */
  public SteadyExecutor(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
    this.config = config.getConfig("fork-join-executor");
    this.system = prerequisites.settings();
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory factory) {
    var threads = Threads.OfDispatcher.named(id, factory);
    int parallelism =
        Internals.poolSize(
            config.getInt("parallelism-min"),
            config.getDouble("parallelism-factor"),
            config.getInt("parallelism-max"));
    ExecutorServiceFactory pool =
        () -> new SteadyPool(threads, () -> workers(threads, parallelism));
    int loops =
        id.equals(NodeSettings.DISPATCHER)
            ? NodeSettings.loops(system.config()).orElse(Math.max(1, parallelism / 2))
            : 0;
    ThreadFactory loopThreads = Threads.OfDispatcher.named(id + "-loop", factory);
    return loops == 0
        ? pool
        : () ->
            new LoopPool(
                startLoops(loops, loopThreads),
                pool.createExecutorService(),
                threads,
                SteadyExecutor::isOfApplication);
  }

  /**
   * Tells whether a task is the mailbox of a state machine or of an actor outside the node, or is a
   * future that such an actor or its futures have started.
   */
  private static boolean isOfApplication(Runnable task) {
    ActorPath path = Internals.actorOf(task);
    return path == null
        ? LoopPool.isCalledByApplication()
        : path.name().startsWith(STATE_MACHINE) || !isInNode(path);
  }

  /**
   * Pekko names a plugin's actor by its setting. A replica's writes wait for the snapshot store.
   */
  private static boolean isInNode(ActorPath path) {
    return path.name().equals(NodeSettings.ACTOR)
        || path.name().equals(NodePlugins.SNAPSHOT)
        || (!(path instanceof RootActorPath) && isInNode(path.parent()));
  }

  private Loops startLoops(int count, ThreadFactory threads) {
    try {
      Loops loops = new Loops(count, threads);
      loops.offerToLinks(system);
      return loops;
    } catch (IOException e) {
      throw new UncheckedIOException("no selector for the loops of " + NodeSettings.DISPATCHER, e);
    }
  }

  private Workers workers(ForkJoinPool.ForkJoinWorkerThreadFactory threads, int parallelism) {
    boolean inOrder = "FIFO".equals(config.getString("task-peeking-mode"));
    int most = Math.max(parallelism, config.getInt("maximum-pool-size"));
    return new Workers(threads, parallelism, inOrder, most);
  }
}

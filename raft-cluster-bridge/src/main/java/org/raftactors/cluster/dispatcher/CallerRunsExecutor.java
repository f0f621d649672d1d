package org.raftactors.cluster.dispatcher;

import com.typesafe.config.Config;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.raftactors.internal.support.process.Threads;

/**
 * The executor of the dispatcher of the partitions' journal, which saves two changes of thread for
 * each write. It is named in the configuration. {@link CallerRunsPool} has its rules.
 */
public final class CallerRunsExecutor extends ExecutorServiceConfigurator {

  /**
   * Called by Pekko.
   *
   * @param config of the dispatcher
   * @param prerequisites of the dispatcher
   */
  public CallerRunsExecutor(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory factory) {
    ThreadFactory threads = Threads.OfDispatcher.named(id, factory);
    return () -> new CallerRunsPool(threads);
  }
}

package org.raftactors.internal.support.process;

import com.typesafe.config.Config;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.ThreadPoolExecutorConfigurator;

/**
 * Pekko's {@code thread-pool-executor} with {@link Threads}. The configuration names this class.
 */
public final class ThreadPool extends ThreadPoolExecutorConfigurator {

  public ThreadPool(Config config, DispatcherPrerequisites prerequisites) {
    super(config.getConfig("thread-pool-executor"), prerequisites);
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory factory) {
    return super.createExecutorServiceFactory(id, Threads.OfDispatcher.named(id, factory));
  }
}

package org.raftactors.internal.support.process;

import com.typesafe.config.Config;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.ForkJoinExecutorConfigurator;

/** Pekko's {@code fork-join-executor} with {@link Threads}. The configuration names this class. */
public final class ForkJoin extends ExecutorServiceConfigurator {

  private final ForkJoinExecutorConfigurator ofPekko;

  public ForkJoin(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
    ofPekko =
        new ForkJoinExecutorConfigurator(config.getConfig("fork-join-executor"), prerequisites);
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory factory) {
    return ofPekko.createExecutorServiceFactory(id, Threads.OfDispatcher.named(id, factory));
  }
}

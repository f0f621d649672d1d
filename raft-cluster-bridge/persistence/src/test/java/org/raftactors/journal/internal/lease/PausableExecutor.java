package org.raftactors.journal.internal.lease;

import com.typesafe.config.Config;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;

/** Stops the dispatchers of one actor system while its clock goes on, as a long pause does. */
public final class PausableExecutor extends ExecutorServiceConfigurator {

  private static final Map<Integer, CompletableFuture<Boolean>> PAUSES = new ConcurrentHashMap<>();

  private final int port;

  /** Called by Pekko. */
  public PausableExecutor(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
    port = prerequisites.settings().config().getInt("pekko.remote.artery.canonical.port");
  }

  static void pause(int port) {
    PAUSES.putIfAbsent(port, new CompletableFuture<>());
  }

  static void resume(int port) {
    CompletableFuture<Boolean> pause = PAUSES.remove(port);
    if (pause != null) {
      pause.complete(true);
    }
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
    return () ->
        new ThreadPoolExecutor(3, 3, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads) {
          @Override
          protected void beforeExecute(Thread thread, Runnable task) {
            CompletableFuture<Boolean> pause = PAUSES.get(port);
            if (pause != null) {
              pause.join();
            }
          }
        };
  }
}

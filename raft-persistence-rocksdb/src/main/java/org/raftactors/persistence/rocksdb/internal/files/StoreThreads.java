package org.raftactors.persistence.rocksdb.internal.files;

import com.typesafe.config.Config;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.ThreadPoolExecutorConfigurator;

/**
 * Makes the store's threads, which inherit no thread-local values from the caller that happens to
 * need them first. The configuration names this class in place of Pekko's {@code
 * thread-pool-executor}.
 */
public final class StoreThreads extends ThreadPoolExecutorConfigurator {

  public StoreThreads(Config config, DispatcherPrerequisites prerequisites) {
    super(config.getConfig("thread-pool-executor"), prerequisites);
  }

  /** Makes a daemon thread with the caller's class loader, which later JDKs do not pass on here. */
  public static Thread daemon(String name, Runnable work) {
    Thread thread = new Thread(null, work, name, 0, /* inheritThreadLocals= */ false);
    thread.setContextClassLoader(Thread.currentThread().getContextClassLoader());
    thread.setDaemon(true);
    return thread;
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory factory) {
    return super.createExecutorServiceFactory(id, work -> like(factory.newThread(work), id, work));
  }

  /** Pekko's own thread has inherited the values, so it is never started. */
  private static Thread like(Thread ofPekko, String id, Runnable work) {
    Thread thread = daemon(ofPekko.getName().replaceFirst("(?=-\\d+$)", "-" + id), work);
    thread.setContextClassLoader(ofPekko.getContextClassLoader());
    thread.setUncaughtExceptionHandler(ofPekko.getUncaughtExceptionHandler());
    return thread;
  }
}

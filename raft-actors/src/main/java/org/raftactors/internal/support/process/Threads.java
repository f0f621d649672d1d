package org.raftactors.internal.support.process;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.dispatch.MonitorableThreadFactory;

/**
 * Makes the library's threads, which inherit no thread-local values. Any caller may be the one for
 * whom a pool makes a thread. That thread would otherwise keep the caller's user or tenant for all
 * later work, and keep those objects on the heap. {@code ThreadRulesTest} checks that no other
 * class makes threads.
 */
public final class Threads {

  private Threads() {}

  /** Makes a daemon thread with the caller's class loader, which later JDKs do not pass on here. */
  public static Thread daemon(String name, Runnable work) {
    Thread thread = new Thread(null, work, name, 0, /* inheritThreadLocals= */ false);
    thread.setContextClassLoader(Thread.currentThread().getContextClassLoader());
    thread.setDaemon(true);
    return thread;
  }

  /** Makes a timer whose thread ends a second after its last task. */
  public static ScheduledThreadPoolExecutor timer(String name) {
    var timer = new ScheduledThreadPoolExecutor(1, work -> daemon(name, work));
    timer.setKeepAliveTime(1, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    timer.setRemoveOnCancelPolicy(true);
    return timer;
  }

  /**
   * Runs another library's code that makes threads on a thread that has nothing to pass on, and
   * waits for it. Fork-join pools, Pekko, Netty and Vert.x cannot be told not to inherit.
   */
  public static <T> T withoutLocals(Supplier<T> make) {
    var made = CompletableFuture.supplyAsync(make, work -> daemon("raft-threads", work).start());
    // A fork-join worker that waited in join() would make its pool ask for yet another thread.
    var done = new Semaphore(0);
    var unused = made.whenComplete((result, failure) -> done.release());
    done.acquireUninterruptibly();
    try {
      return made.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e;
    }
  }

  /** Makes the threads of a dispatcher with Pekko's factory. */
  public record OfDispatcher(MonitorableThreadFactory ofPekko)
      implements ThreadFactory, ForkJoinPool.ForkJoinWorkerThreadFactory {

    /** Takes the factory that Pekko passes to an executor, and names the threads as Pekko does. */
    public static OfDispatcher named(String id, ThreadFactory factory) {
      var ofSystem = (MonitorableThreadFactory) factory;
      return new OfDispatcher(ofSystem.withName(ofSystem.name() + "-" + id));
    }

    @Override
    public Thread newThread(Runnable work) {
      return withoutLocals(() -> ofPekko.newThread(work));
    }

    @Override
    public ForkJoinWorkerThread newThread(ForkJoinPool pool) {
      return withoutLocals(() -> ofPekko.newThread(pool));
    }
  }
}

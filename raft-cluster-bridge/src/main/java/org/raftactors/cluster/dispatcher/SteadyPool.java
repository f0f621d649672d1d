package org.raftactors.cluster.dispatcher;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks on one set of workers. If a quarter of them hang, another set takes their place, and
 * what waits for the hanging ones: so there are always threads for those who do not hang. A set
 * whose calls have returned is used again. Beyond a number of sets, hanging calls take threads
 * away.
 */
final class SteadyPool extends AbstractExecutorService {

  private static final long LOOK_EVERY = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long LOOK_AFTER_RESCUE = TimeUnit.MILLISECONDS.toNanos(2);
  private static final int MOST_SETS = 64;

  private final Supplier<Workers> make;

  /** All but the current ones. */
  private final List<Workers> others = new ArrayList<>();

  /** Quick looks take slow calls for hanging calls, so they end when this set is free again. */
  private @Nullable Workers firstHung;

  private volatile Workers current;
  private volatile boolean shutdown;

  SteadyPool(ThreadFactory threads, Supplier<Workers> make) {
    this(threads, make, LockSupport::parkNanos);
  }

  SteadyPool(ThreadFactory threads, Supplier<Workers> make, LongConsumer wait) {
    this.make = make;
    this.current = make.get();
    threads.newThread(() -> watch(wait)).start();
  }

  private void watch(LongConsumer wait) {
    long pause = LOOK_EVERY;
    while (!shutdown) {
      wait.accept(pause);
      boolean unused = Thread.interrupted(); // An interrupted thread would never pause.
      // The calls that have waited may hang as well, and take the next set at once.
      pause =
          look(pause == LOOK_EVERY) ? LOOK_AFTER_RESCUE : Math.min(pause + pause / 4, LOOK_EVERY);
    }
  }

  /** Tells whether a set was replaced while the set that began this series still hangs. */
  private synchronized boolean look(boolean unhurried) {
    if (shutdown) {
      return false;
    }
    Workers free = null;
    List<Workers> stuck = new ArrayList<>();
    for (Workers each : others) {
      int hanging = each.countHanging();
      if (hanging == 0 && each.equals(firstHung)) {
        firstHung = null;
      }
      if (hanging == 0) {
        free = each;
      } else if (hanging >= each.getParallelism()) {
        stuck.add(each);
      }
    }
    Workers now = current;
    int hanging = now.countHanging();
    if (4 * hanging >= now.getParallelism() && (free != null || others.size() < MOST_SETS - 1)) {
      others.remove(free);
      others.add(now);
      firstHung = unhurried ? now : firstHung;
      current = free != null ? free : make.get();
      if (hanging >= now.getParallelism()) {
        stuck.add(now);
      }
    }
    // Again with each look: somebody may have been about to add a task.
    stuck.forEach(each -> each.takeWaiting().forEach(current::execute));
    return firstHung != null && !now.equals(current);
  }

  @Override
  public void execute(Runnable task) {
    current.execute(task);
  }

  private synchronized List<Workers> all() {
    List<Workers> all = new ArrayList<>(others);
    all.add(current);
    return all;
  }

  @Override
  public synchronized void shutdown() {
    shutdown = true;
    all().forEach(Workers::shutdown);
  }

  @Override
  public synchronized List<Runnable> shutdownNow() {
    shutdown = true;
    List<Runnable> never = new ArrayList<>();
    all().forEach(each -> never.addAll(each.shutdownNow()));
    return never;
  }

  @Override
  public boolean isShutdown() {
    return shutdown;
  }

  @Override
  public boolean isTerminated() {
    return shutdown && all().stream().allMatch(Workers::isTerminated);
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    long deadline = System.nanoTime() + unit.toNanos(timeout);
    for (Workers each : all()) {
      if (!each.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        return false;
      }
    }
    return isShutdown();
  }
}

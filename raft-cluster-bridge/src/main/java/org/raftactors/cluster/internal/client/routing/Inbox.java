package org.raftactors.cluster.internal.client.routing;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.loop.Loops;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.slf4j.LoggerFactory;

/**
 * Answers come on the threads of partitions and remoting, which must not be kept: they are put
 * here, and handled in order, many at a time, on the executor. What handling them completes is run
 * after the next batch may start, so that a reader's slow callback keeps back its own batch at
 * most. The answers of a loop's round wake one thread, at the end of that round.
 */
public final class Inbox {

  /** Handles something and returns what to run afterwards. */
  public interface Task {
    Runnable run();
  }

  private static final ThrottledLog LOG = new ThrottledLog(LoggerFactory.getLogger(Inbox.class));
  private static final StepBound BATCH = new StepBound("tasks in a turn of a client", 256, 1);

  private final Runnable wake;
  private final Queue<Task> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger size = new AtomicInteger();

  /** Is set while a thread runs callbacks. */
  @SuppressWarnings("ThreadLocalUsage") // The callbacks of one inbox may use another.
  private final ThreadLocal<@Nullable List<Task>> afterCallbacks = new ThreadLocal<>();

  public Inbox(Executor executor) {
    this.wake = () -> executor.execute(this::drain);
  }

  public void put(Task task) {
    tasks.add(task);
    if (size.getAndIncrement() > 0) {
      return;
    } else if (Loops.isOnLoop()) {
      Loops.writeAfterRound(wake);
    } else {
      wake.run();
    }
  }

  /**
   * Like {@link #put}, but a thread that is running callbacks handles the task itself after the
   * last of them. Their requests then share messages, and wake no other thread. A callback may
   * block, so nothing may depend on this task alone.
   */
  public void putAfterCallbacks(Task task) {
    List<Task> own = afterCallbacks.get();
    if (own == null) {
      put(task);
    } else {
      own.add(task);
    }
  }

  /** One that fails must not keep the others, and all that come later, from being handled. */
  private static Runnable handled(Task task) {
    try {
      return task.run();
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      LOG.error("the answer of a request could not be handled", LogText.redact(e));
      return () -> {};
    }
  }

  private void drain() {
    int count = Math.min(size.get(), BATCH.get());
    List<Task> batch = new ArrayList<>(count);
    while (batch.size() < count) {
      batch.add(tasks.remove());
    }
    List<Runnable> after = handledTogether(batch);
    if (size.addAndGet(-count) > 0) {
      wake.run();
    }
    List<Task> postponed = new ArrayList<>();
    afterCallbacks.set(postponed);
    after.forEach(Inbox::callBack);
    afterCallbacks.set(null);
    handledTogether(postponed).forEach(Inbox::callBack);
  }

  /** Handles tasks in order, and writes to each link once. */
  private static List<Runnable> handledTogether(List<Task> batch) {
    List<Runnable> after = new ArrayList<>(batch.size());
    if (!batch.isEmpty()) {
      Runnable unused =
          handled(
              () ->
                  Loops.writeTogether(
                      () -> {
                        batch.forEach(task -> after.add(handled(task)));
                        return () -> {};
                      }));
    }
    return after;
  }

  private static void callBack(Runnable callbacks) {
    try {
      callbacks.run();
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      LOG.error("a callback on the answer of a request failed", LogText.redact(e));
    }
  }
}

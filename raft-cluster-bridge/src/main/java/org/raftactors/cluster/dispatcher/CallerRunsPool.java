package org.raftactors.cluster.dispatcher;

import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.raftactors.cluster.internal.support.pekko.Internals;
import org.raftactors.internal.support.loop.Loops;

/**
 * Runs the tasks of one actor that never blocks on the thread that submits them. A replica then
 * passes its event through the journal to the store on its own thread, and the store's writer
 * passes the answer to the replica. Waking another thread would cost more than either task.
 *
 * <p>The pool's own thread runs a task in two cases:
 *
 * <ul>
 *   <li>The task is the actor's mailbox, and the caller is no thread of the node's dispatcher. The
 *       actor's constructor, for example, waits for the thread that creates the actor.
 *   <li>The caller is running a task of this pool already. A replica therefore handles at most
 *       {@code throughput} messages of the journal before it goes on with its own work.
 * </ul>
 *
 * <p>The queue holds the mailbox and at most one callback for each operation of the journal.
 */
final class CallerRunsPool extends ThreadPoolExecutor {

  private static final ThreadLocal<AtomicBoolean> IN_TASK =
      ThreadLocal.withInitial(AtomicBoolean::new);

  CallerRunsPool(ThreadFactory threads) {
    super(1, 1, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), threads);
    allowCoreThreadTimeOut(true);
  }

  @Override
  public void execute(Runnable task) {
    AtomicBoolean inTask = IN_TASK.get();
    boolean callerMayRun =
        !Internals.isMailbox(task) || Loops.isOnLoop() || ForkJoinTask.getPool() instanceof Workers;
    if (inTask.getPlain() || !callerMayRun) {
      super.execute(task);
      return;
    }
    inTask.setPlain(true);
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      // The failure is not the caller's. Pekko handles the failures of the pool's own thread.
      super.execute(
          () -> {
            throw e;
          });
    } finally {
      inTask.setPlain(false);
    }
  }
}

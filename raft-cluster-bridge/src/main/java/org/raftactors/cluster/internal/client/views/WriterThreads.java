package org.raftactors.cluster.internal.client.views;

import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Makes the calls of a {@link ViewWriter} without waiting for a thread. The application may block
 * all threads of Pekko's pool, and in the library's pool, checks wait for these very calls. Either
 * would stop the view on all nodes, because its keeper would still renew the lease.
 *
 * <p>Thread-safe. A thread ends when it has been idle for a second, so nothing needs to be closed.
 */
final class WriterThreads implements Executor {
  private static final Duration IDLE = Duration.ofSeconds(1);
  private static final Runnable END = () -> {};

  private final ProcessEnvironment process;
  private final Deque<CompletableFuture<Runnable>> idle = new ConcurrentLinkedDeque<>();

  WriterThreads(ProcessEnvironment process) {
    this.process = process;
  }

  @Override
  public void execute(Runnable task) {
    for (var thread = idle.poll(); thread != null; thread = idle.poll()) {
      if (thread.complete(task)) {
        return;
      }
    }
    var unused = process.startThread("raft-view-writer", () -> work(task));
  }

  @SuppressWarnings("UndefinedEquals") // Futures equal only themselves.
  private void work(Runnable first) {
    for (Runnable task = first; !END.equals(task); ) {
      task.run();
      var next = new CompletableFuture<Runnable>();
      idle.push(next);
      task = process.join(process.completeOnTimeout(next, END, IDLE));
      idle.remove(next);
    }
  }
}

package org.raftactors.testkit.internal.actors;

import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.raftactors.internal.commands.calls.attempts.CallEnvironment;

/**
 * Lets one process attempt calls on its lane, until it ends. Simulated handlers never block, so a
 * thread is only a task.
 */
record NodeCalls(
    EventLoop loop, String lane, NodeClock clock, RandomGenerator random, BlockingThreads process)
    implements CallEnvironment {

  @Override
  public long nanos() {
    return clock.nanos();
  }

  @Override
  public long wallClockMillis() {
    return clock.wallClockMillis();
  }

  @Override
  public Runnable after(long nanos, Runnable task) {
    // The clock of the process may be slow, and no task may run before its time.
    return loop.after(nanos + nanos / 16 + 1, () -> execute(task))::cancel;
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(
        lane,
        () -> {
          if (!process.isOver()) {
            task.run();
          }
        });
  }

  @Override
  public Runnable startThread(String name, Runnable work) {
    execute(work);
    return () -> {};
  }

  @Override
  public void idle(CompletableFuture<?> woken) {}
}

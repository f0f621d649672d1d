package org.raftactors.internal.commands.calls.attempts;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** The environment of the calls in an actor system. */
record ProcessCalls(ProcessEnvironment process) implements CallEnvironment {

  private static final Duration IDLE = Duration.ofSeconds(10);

  @Override
  public long nanos() {
    return process.nanoTime();
  }

  @Override
  public long wallClockMillis() {
    return process.currentTimeMillis();
  }

  @Override
  public RandomGenerator random() {
    return process.random();
  }

  @Override
  public long maxHeapBytes() {
    return process.maxHeapBytes();
  }

  @Override
  public Runnable after(long nanos, Runnable task) {
    CompletableFuture<Void> timer = process.timer(nanos);
    var unused = timer.thenRunAsync(task, process.executor());
    return () -> timer.cancel(false);
  }

  @Override
  public void execute(Runnable task) {
    process.executor().execute(task);
  }

  @Override
  public Runnable startThread(String name, Runnable work) {
    return process.startThread(name, work);
  }

  @Override
  public void idle(CompletableFuture<?> woken) {
    try {
      process.await(woken, IDLE);
    } catch (InterruptedException e) {
      // The thread ends, and the runner starts another when it needs one.
    }
  }
}

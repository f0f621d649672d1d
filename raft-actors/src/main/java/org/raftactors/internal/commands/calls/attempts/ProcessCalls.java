package org.raftactors.internal.commands.calls.attempts;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.TestClock;

/** The environment of the calls in an actor system. */
record ProcessCalls(ProcessEnvironment process, @Nullable TestClock testClock)
    implements CallEnvironment {

  private static final Duration IDLE = Duration.ofSeconds(10);

  @Override
  public long nanos() {
    return testClock == null ? process.nanoTime() : testClock.nanos();
  }

  @Override
  public long wallClockMillis() {
    return testClock == null ? process.currentTimeMillis() : testClock.wallClockMillis();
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
    if (testClock != null) {
      return testClock.after(Duration.ofNanos(nanos), task)::cancel;
    }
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

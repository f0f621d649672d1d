package org.raftactors.calls.attempts;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.raftactors.process.ProcessEnvironment;
import org.slf4j.MDC;

/**
 * The environment of the calls in an actor system.
 *
 * @param classes the context class loader of the handlers and of their codecs
 */
record ProcessCalls(ProcessEnvironment process, ClassLoader classes) implements CallEnvironment {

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
  public void resetThread() {
    Thread.currentThread().setContextClassLoader(classes);
    MDC.clear();
  }

  @Override
  public void runAsApplication(Runnable code) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(classes);
    try {
      code.run();
    } finally {
      thread.setContextClassLoader(before);
    }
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
    return process.startThread(
        name,
        () -> {
          resetThread();
          work.run();
        });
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

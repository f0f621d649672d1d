package org.raftactors.internal.commands.calls.attempts;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.raftactors.testkit.internal.actors.EventQueue;

/**
 * Virtual time, in which everything runs on the test's thread. A handler blocks by letting time
 * pass.
 */
final class VirtualCalls implements CallEnvironment {

  private final EventQueue<Runnable> events = new EventQueue<>();
  private final RandomGenerator random = new SplittableRandom(1);
  private long now;
  long tasks;
  long heapBytes = 1L << 30;

  void pass(Duration time) {
    long end = now + time.toNanos();
    for (var due = events.takeDue(end); due != null; due = events.takeDue(end)) {
      now = due.time();
      tasks++;
      due.event().run();
    }
    now = Math.max(now, end);
  }

  void pass(int seconds) {
    pass(Duration.ofSeconds(seconds));
  }

  /** Returns a stage that gives an outcome after some milliseconds. */
  CompletableFuture<String> answerIn(long millis, String outcome) {
    CompletableFuture<String> answer = new CompletableFuture<>();
    events.add(now + millis * 1_000_000, () -> answer.complete(outcome));
    return answer;
  }

  @Override
  public long nanos() {
    return now;
  }

  @Override
  public long wallClockMillis() {
    return 1_800_000_000_000L + now / 1_000_000;
  }

  @Override
  public long maxHeapBytes() {
    return heapBytes;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public Runnable after(long nanos, Runnable task) {
    Runnable[] pending = {task};
    events.add(now + Math.max(0, nanos), () -> pending[0].run());
    return () -> pending[0] = () -> {};
  }

  @Override
  public void execute(Runnable task) {
    events.add(now, task);
  }

  @Override
  public Runnable startThread(String name, Runnable work) {
    execute(work);
    return () -> {};
  }

  @Override
  public void idle(CompletableFuture<?> woken) {}
}

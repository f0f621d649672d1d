package org.raftactors.journal.internal.connection;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Lets a fixed number of calls run at once for each key, and starts the others in their order. An
 * entity waits for its calls, so the queues hold a few calls for each entity that is alive.
 */
public final class Turns {

  private static final class Line {
    final Queue<Runnable> waiting = new ArrayDeque<>(0);
    final Queue<Runnable> preferred = new ArrayDeque<>(0);
    int running;
  }

  private final Map<Object, Line> lines = new HashMap<>();
  private final int atOnce;
  private final Executor executor;

  /** Takes the number of calls for each key, and the executor that starts a call after its wait. */
  public Turns(int atOnce, Executor executor) {
    this.atOnce = atOnce;
    this.executor = executor;
  }

  /** Runs a call when it is its turn. What the call throws fails the stage. */
  public <T> CompletionStage<T> take(Object key, Supplier<? extends CompletionStage<T>> call) {
    return take(key, false, call);
  }

  /** Runs a call when it is its turn. A preferred call waits only after other preferred calls. */
  <T> CompletionStage<T> take(
      Object key, boolean isPreferred, Supplier<? extends CompletionStage<T>> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Runnable start = () -> run(key, call, result);
    synchronized (this) {
      Line line = lines.computeIfAbsent(key, absent -> new Line());
      if (line.running == atOnce) {
        (isPreferred ? line.preferred : line.waiting).add(start);
        return result;
      }
      line.running++;
    }
    start.run();
    return result;
  }

  /** Gives the number of calls that wait for their turn. */
  synchronized long waiting() {
    return lines.values().stream()
        .mapToLong(line -> line.waiting.size() + line.preferred.size())
        .sum();
  }

  private <T> void run(
      Object key, Supplier<? extends CompletionStage<T>> call, CompletableFuture<T> result) {
    var unused =
        CompletableFuture.completedFuture(key)
            .<T>thenCompose(ignored -> call.get())
            .whenComplete(
                (value, failure) -> {
                  passOn(key);
                  if (failure == null) {
                    result.complete(value);
                  } else {
                    result.completeExceptionally(failure);
                  }
                });
  }

  private synchronized void passOn(Object key) {
    lines.computeIfPresent(
        key,
        (same, line) -> {
          Runnable next = (line.preferred.isEmpty() ? line.waiting : line.preferred).poll();
          if (next != null) {
            executor.execute(next);
            return line;
          }
          return --line.running == 0 ? null : line;
        });
  }
}

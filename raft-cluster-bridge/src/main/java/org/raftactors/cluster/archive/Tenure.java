package org.raftactors.cluster.archive;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.raftactors.process.ProcessEnvironment;

/**
 * The time for which a node is the archiver. Once it is over, it stays so, and its threads stop
 * waiting. They must, because an actor system that has stopped completes nothing. Thread-safe.
 */
record Tenure(ProcessEnvironment process, long term, AtomicBoolean ended) {

  private static final Duration LOOK_EVERY = Duration.ofMillis(500);

  boolean isOver() {
    return ended.get();
  }

  void end() {
    ended.set(true);
  }

  /** Blocks for a while, or until the tenure is over. */
  void sleep(Duration time) throws InterruptedException {
    long until = process.nanoTime() + time.toNanos();
    for (long left = time.toNanos(); left > 0 && !isOver(); left = until - process.nanoTime()) {
      process.sleep(Duration.ofNanos(Math.min(left, LOOK_EVERY.toNanos())));
    }
  }

  /**
   * Waits for a stage, as {@link CompletableFuture#join} does.
   *
   * @throws CancellationException if the tenure ends first
   */
  <T> T join(CompletionStage<T> stage) throws InterruptedException {
    CompletableFuture<T> future = stage.toCompletableFuture();
    while (!process.await(future, LOOK_EVERY)) {
      if (isOver()) {
        throw new CancellationException("this node is not the archiver any more");
      }
    }
    return future.join();
  }

  /** Waits for a stage, and returns nothing if it fails. */
  <T> Optional<T> attempt(CompletionStage<T> stage) throws InterruptedException {
    return join(stage.handle((result, failure) -> Optional.ofNullable(result)));
  }
}

package org.raftactors.internal.support.process;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Internal, and not part of the API. Keeps the stages that Pekko returns off the common pool. */
public final class Stages {

  private Stages() {}

  /**
   * Copies the outcome of a stage into an ordinary future. A stage from Pekko wraps a Scala future,
   * and runs even {@code thenApply} and {@code handle} in the common pool. The dependents of the
   * copy run on the thread that completes the stage, unless they name an executor.
   */
  public static <T> CompletableFuture<T> plain(CompletionStage<T> stage) {
    return plain(stage, Runnable::run);
  }

  /** Copies the outcome of a stage into an ordinary future, which an executor completes. */
  public static <T> CompletableFuture<T> plain(CompletionStage<T> stage, Executor executor) {
    CompletableFuture<T> copy = new CompletableFuture<>();
    var unused =
        stage.whenCompleteAsync(
            (result, failure) -> {
              if (failure == null) {
                copy.complete(result);
              } else {
                copy.completeExceptionally(failure);
              }
            },
            executor);
    return copy;
  }

  /** Cancels a stage of the application. One that cannot be cancelled goes on until it ends. */
  public static void cancel(CompletionStage<?> stage) {
    try {
      (stage instanceof Future<?> future ? future : stage.toCompletableFuture()).cancel(true);
    } catch (UnsupportedOperationException cannotBeCancelled) {
      // The caller discards its outcome.
    }
  }

  /** Returns the failure of a stage without the wrapper that a dependent stage puts around it. */
  public static @Nullable Throwable cause(@Nullable Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }
}

package org.raftactors.examples.process;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits in real time for the result of a stage. The ceiling only ends a test that hangs. */
public final class Await {

  private static final long CEILING_SECONDS = 180;

  private Await() {}

  /** Returns the result, or throws as {@code Future.get} does. */
  public static <T> T get(CompletionStage<T> stage)
      throws InterruptedException, ExecutionException, TimeoutException {
    return stage.toCompletableFuture().get(CEILING_SECONDS, TimeUnit.SECONDS);
  }

  /** Returns the result, or throws as {@code CompletableFuture.join} does. */
  public static <T> T done(CompletionStage<T> stage) {
    return stage.toCompletableFuture().copy().orTimeout(CEILING_SECONDS, TimeUnit.SECONDS).join();
  }
}

package org.raftactors.journal.internal.moving;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.journal.JournalException;

/** Blocks a thread of the move until a plugin has answered. */
final class Waiting {

  /** Plugins have shorter timeouts of their own. This limit ends the wait for a dead plugin. */
  static final Duration LIMIT = Duration.ofMinutes(5);

  private Waiting() {}

  /** Gives the result of a call, which {@code what} names in the error. */
  static <T> T on(String what, CompletionStage<T> call) {
    return untilItEnds(
        what, call.toCompletableFuture().copy().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS));
  }

  /** Gives the result of a call that has a timeout of its own. */
  static <T> T untilItEnds(String what, CompletionStage<T> call) {
    try {
      return call.toCompletableFuture().get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("the move was interrupted");
    } catch (ExecutionException e) {
      throw failed(what, e.getCause());
    }
  }

  static JournalException failed(String what, @Nullable Throwable failure) {
    Throwable cause = failure == null ? null : LogText.withoutSecrets(failure);
    String why =
        failure instanceof TimeoutException && failure.getMessage() == null
            ? "no answer within " + LIMIT.toMinutes() + " minutes"
            : String.valueOf(cause);
    return new JournalException(what + " has failed: " + why, cause);
  }
}

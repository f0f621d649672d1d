package org.raftactors.journal.internal.writing;

import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import scala.concurrent.Future;
import scala.concurrent.Promise;

/** Hands the outcome of a call to Pekko. */
public final class Outcomes {

  private Outcomes() {}

  /**
   * Converts the call's result. A failure arrives without the JDK's wrapper, as users expect it.
   */
  public static <T, U> Future<U> of(Supplier<CompletionStage<T>> call, Function<T, U> convert) {
    Promise<U> promise = Promise.apply();
    try {
      var unused =
          call.get()
              .thenApply(convert)
              .whenComplete(
                  (value, failure) -> {
                    if (failure == null) {
                      promise.success(value);
                    } else {
                      promise.failure(unwrapped(failure));
                    }
                  });
    } catch (Exception e) { // Code written in Scala throws checked exceptions, too.
      promise.failure(e);
    }
    return promise.future();
  }

  @SuppressWarnings("NullAway") // Void has no other value
  public static <T> Future<Void> ofNothing(Supplier<CompletionStage<T>> call) {
    return of(call, result -> null);
  }

  public static Throwable unwrapped(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }
}

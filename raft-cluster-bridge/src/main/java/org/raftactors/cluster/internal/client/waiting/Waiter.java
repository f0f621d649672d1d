package org.raftactors.cluster.internal.client.waiting;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.raftactors.ReadResult;
import org.raftactors.Rejection;
import org.raftactors.internal.support.process.ThreadContext;

/**
 * One call of {@code readWhen}. Its methods run code of the application, in the context of that
 * call, so call them last.
 */
final class Waiter<R> {
  final CompletableFuture<ReadResult<R>> outcome = new CompletableFuture<>();

  private final Function<ReadResult<byte[]>, ReadResult<R>> decoder;
  private final Predicate<? super R> condition;
  private final ThreadContext context;

  Waiter(
      Function<ReadResult<byte[]>, ReadResult<R>> decoder,
      Predicate<? super R> condition,
      ThreadContext context) {
    this.context = context;
    this.decoder = decoder;
    this.condition = condition;
  }

  /** Each waiter decodes for itself, because a result may be mutable. */
  void test(ReadResult.Answered<byte[]> answer) {
    if (outcome.isDone()) {
      return;
    }
    Runnable leave = context.enter();
    try {
      ReadResult<R> decoded = decoder.apply(answer);
      if (condition.test(decoded.resultOrThrow())) {
        outcome.complete(decoded);
      }
    } catch (Throwable e) { // The stage fails as it would in thenApply.
      outcome.completeExceptionally(
          e instanceof CompletionException ? e : new CompletionException(e));
    } finally {
      leave.run();
    }
  }

  void reject(Rejection rejection) {
    context.run(() -> outcome.complete(rejection.asReadResult()));
  }
}

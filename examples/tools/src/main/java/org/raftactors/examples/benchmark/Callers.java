package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Callers that each send their next request when they get an answer. They retry a failed request
 * until it succeeds, so no outcome is in doubt when the money is counted.
 */
final class Callers {

  /** A request that is safe to send again. */
  interface Request {
    CompletionStage<Long> send();
  }

  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(3);
  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run);

  private final LongPredicate more;
  private final LongFunction<Request> requests;
  private final AtomicLong numbers = new AtomicLong();
  private final LongAdder sum = new LongAdder();
  private final LongAdder errors = new LongAdder();
  private final Histogram micros = new ConcurrentHistogram(2);

  Callers(LongPredicate more, LongFunction<Request> requests) {
    this.more = more;
    this.requests = requests;
  }

  /** Returns the figures when all callers have ended, and throws if a request kept failing. */
  ObjectNode run(int callers) {
    var ends = Stream.generate(CompletableFuture<Boolean>::new).limit(callers).toList();
    ends.forEach(this::next);
    ends.forEach(CompletableFuture::join);
    return JsonNodeFactory.instance
        .objectNode()
        .put("done", micros.getTotalCount())
        .put("sum", sum.sum())
        .put("errors", errors.sum())
        .put("p99_us", micros.getValueAtPercentile(99));
  }

  /** Loops over answers that are there at once, because a recursion could overflow the stack. */
  private void next(CompletableFuture<Boolean> end) {
    for (long i = numbers.getAndIncrement(); more.test(i); i = numbers.getAndIncrement()) {
      CompletableFuture<Boolean> answered = new CompletableFuture<>();
      attempt(requests.apply(i), System.nanoTime(), answered, end);
      if (!answered.isDone()) {
        var unused = answered.thenRun(() -> next(end));
        return;
      }
    }
    end.complete(true);
  }

  private void attempt(
      Request request,
      long since,
      CompletableFuture<Boolean> answered,
      CompletableFuture<Boolean> end) {
    try {
      var unused =
          request
              .send()
              .whenComplete(
                  (result, failure) -> {
                    long nanos = System.nanoTime() - since;
                    if (failure == null) {
                      micros.recordValue(nanos / 1_000);
                      sum.add(result);
                      answered.complete(true);
                    } else if (nanos > PATIENCE_NANOS) {
                      end.completeExceptionally(failure);
                    } else {
                      errors.increment();
                      AFTER_PAUSE.execute(() -> attempt(request, since, answered, end));
                    }
                  });
    } catch (RuntimeException e) {
      end.completeExceptionally(e);
    }
  }
}

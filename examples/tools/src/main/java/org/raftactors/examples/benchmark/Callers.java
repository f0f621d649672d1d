package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Callers that each send their next request when they get an answer. By default, they retry a
 * failed request until it succeeds, so no outcome is in doubt when the money is counted.
 */
final class Callers {

  /** A request that is safe to send again. */
  interface Request {
    CompletionStage<Long> send();
  }

  /** A failure that no retry would mend. */
  static final class WrongAnswer extends IllegalStateException {
    WrongAnswer(String message) {
      super(message);
    }
  }

  /** The field of the figures that names a failure, if an attempt has failed. */
  static final String FIRST_ERROR = "first_error";

  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(3);
  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run);

  private final long patienceNanos;
  private final LongPredicate more;
  private final LongFunction<Request> requests;
  private final AtomicLong numbers = new AtomicLong();
  private final LongAdder sum = new LongAdder();
  private final LongAdder errors = new LongAdder();
  private final CompletableFuture<String> firstError = new CompletableFuture<>();
  private final Histogram micros = new ConcurrentHistogram(2);
  private volatile boolean hasGivenUp;

  Callers(LongPredicate more, LongFunction<Request> requests) {
    this(more, requests, PATIENCE_NANOS);
  }

  private Callers(LongPredicate more, LongFunction<Request> requests, long patienceNanos) {
    this.patienceNanos = patienceNanos;
    this.more = more;
    this.requests = requests;
  }

  /** Keeps a number of requests in flight, and throws if any of them fails. */
  static ObjectNode withoutRetries(
      int callers, LongPredicate more, LongFunction<CompletionStage<?>> request) {
    return new Callers(more, i -> () -> request.apply(i).thenApply(any -> 0L), 0)
        .run(callers)
        .retain("seconds", "ops_s", "p50_us", "p99_us");
  }

  /** Returns a condition that holds for so many seconds from now. */
  static LongPredicate during(int seconds) {
    return during(Duration.ofSeconds(seconds));
  }

  static LongPredicate during(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    return i -> System.nanoTime() - end < 0;
  }

  /** Blocks until a time of {@link System#nanoTime}. */
  static void waitUntil(long nanos) {
    while (nanos - System.nanoTime() > 0) {
      LockSupport.parkNanos(nanos - System.nanoTime());
    }
  }

  /** Returns the figures when all callers have ended, and throws if a request kept failing. */
  ObjectNode run(int callers) {
    long start = System.nanoTime();
    var ends = Stream.generate(CompletableFuture<Boolean>::new).limit(callers).toList();
    ends.forEach(this::next);
    ends.forEach(CompletableFuture::join);
    double seconds = (System.nanoTime() - start) / 1e9;
    ObjectNode figures = JsonNodeFactory.instance.objectNode();
    figures
        .put("done", micros.getTotalCount())
        .put("sum", sum.sum())
        .put("errors", errors.sum())
        .put("seconds", Results.thousandths(seconds))
        .put("ops_s", Math.round(micros.getTotalCount() / seconds))
        .put("p50_us", micros.getValueAtPercentile(50))
        .put("p99_us", micros.getValueAtPercentile(99))
        .put("max_us", micros.getMaxValue());
    return firstError.isDone() ? figures.put(FIRST_ERROR, firstError.join()) : figures;
  }

  /** Loops over answers that are there at once, because a recursion could overflow the stack. */
  private void next(CompletableFuture<Boolean> end) {
    for (long i = numbers.getAndIncrement();
        !hasGivenUp && more.test(i);
        i = numbers.getAndIncrement()) {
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
                    } else if (nanos >= patienceNanos
                        || failure.getCause() instanceof WrongAnswer) {
                      hasGivenUp = true;
                      end.completeExceptionally(failure);
                    } else {
                      errors.increment();
                      firstError.complete(failure.toString());
                      AFTER_PAUSE.execute(() -> attempt(request, since, answered, end));
                    }
                  });
    } catch (RuntimeException e) {
      hasGivenUp = true;
      end.completeExceptionally(e);
    }
  }
}

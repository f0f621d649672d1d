package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import org.raftactors.examples.kv.EmbeddedKv;

/**
 * The loads of the scenario {@code state}. The keys are numbered, and the value of a key consists
 * of random bytes that follow from its number, so every read can be checked. One thread sends.
 */
final class KvLoad {

  private static final int FILL_BYTES_IN_FLIGHT = 4 << 20;
  private static final int FILL_WINDOW = 1_024;
  private static final int WATCHED_KEYS = 64;
  private static final int SMALL_VALUE = 16;

  private final EmbeddedKv store;
  private final SplittableRandom random = new SplittableRandom(1);

  KvLoad(EmbeddedKv store) {
    this.store = store;
  }

  static String key(long number) {
    return "key" + number;
  }

  private static byte[] value(long number, int bytes) {
    byte[] value = new byte[bytes];
    new SplittableRandom(number).nextBytes(value);
    return value;
  }

  /** Writes the keys from one number up to but without another number. */
  ObjectNode fill(int from, int to, int bytes) throws InterruptedException {
    int window = Math.max(1, Math.min(FILL_WINDOW, FILL_BYTES_IN_FLIGHT / bytes));
    return run(window, i -> from + i < to, i -> put(from + i, bytes));
  }

  /** Overwrites random keys for some time. */
  ObjectNode write(int keys, int bytes, int window, int seconds) throws InterruptedException {
    return run(window, during(seconds), i -> put(random.nextInt(keys), bytes));
  }

  /** Reads random keys for some time. */
  ObjectNode read(int keys, int bytes, int window, int seconds) throws InterruptedException {
    return run(window, during(seconds), i -> check(random.nextInt(keys), bytes));
  }

  /**
   * Writes at a fixed rate until something has ended. Each wait counts from the time at which its
   * write was due.
   *
   * @param stays tells afterwards whether a key has stayed in its partition
   */
  ObjectNode waits(CompletableFuture<?> end, int rate, Predicate<String> stays)
      throws InterruptedException {
    AtomicLongArray longest = new AtomicLongArray(WATCHED_KEYS);
    long start = System.nanoTime();
    ObjectNode figures =
        run(
            Integer.MAX_VALUE,
            i -> !end.isDone(),
            i -> {
              long due = start + i * 1_000_000_000L / rate;
              while (due - System.nanoTime() > 0) {
                LockSupport.parkNanos(due - System.nanoTime());
              }
              int watched = (int) (i % WATCHED_KEYS);
              return store
                  .put("watched" + watched, value(i, SMALL_VALUE))
                  .thenRun(
                      () -> longest.accumulateAndGet(watched, System.nanoTime() - due, Math::max));
            });
    end.join();
    figures.put("staying_wait_ms", 0).put("moving_wait_ms", 0);
    for (int watched = 0; watched < WATCHED_KEYS; watched++) {
      String name = stays.test("watched" + watched) ? "staying_wait_ms" : "moving_wait_ms";
      figures.put(name, Math.max(figures.get(name).asLong(), longest.get(watched) / 1_000_000));
    }
    return figures;
  }

  private CompletionStage<?> put(long number, int bytes) {
    return store.put(key(number), value(number, bytes));
  }

  private CompletionStage<?> check(long number, int bytes) {
    return store
        .get(key(number))
        .thenAccept(
            found -> {
              if (!found.equals(ByteBuffer.wrap(value(number, bytes)))) {
                throw new IllegalStateException(key(number) + " has a wrong value");
              }
            });
  }

  static LongPredicate during(int seconds) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    return i -> System.nanoTime() - end < 0;
  }

  /** Keeps a number of requests in flight, and throws if any of them fails. */
  static ObjectNode run(int window, LongPredicate more, LongFunction<CompletionStage<?>> request)
      throws InterruptedException {
    Histogram micros = new ConcurrentHistogram(3);
    AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();
    Semaphore free = new Semaphore(window);
    long start = System.nanoTime();
    for (long i = 0; more.test(i) && firstFailure.get() == null; i++) {
      free.acquire();
      long since = System.nanoTime();
      var unused =
          request
              .apply(i)
              .whenComplete(
                  (result, failure) -> {
                    micros.recordValue((System.nanoTime() - since) / 1_000);
                    if (failure != null) {
                      firstFailure.compareAndSet(null, failure);
                    }
                    free.release();
                  });
    }
    free.acquire(window);
    double seconds = (System.nanoTime() - start) / 1e9;
    Throwable failure = firstFailure.get();
    if (failure != null) {
      throw new IllegalStateException("a request has failed: " + failure, failure);
    }
    return JsonNodeFactory.instance
        .objectNode()
        .put("seconds", Results.thousandths(seconds))
        .put("ops_s", Math.round(micros.getTotalCount() / seconds))
        .put("p50_us", micros.getValueAtPercentile(50))
        .put("p99_us", micros.getValueAtPercentile(99));
  }
}

package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Predicate;
import org.raftactors.examples.kv.EmbeddedKv;

/**
 * The loads of the scenario {@code state}. The keys are numbered, and the value of a key consists
 * of random bytes that follow from its number, so every read can be checked.
 */
final class KvLoad {

  private static final int FILL_BYTES_IN_FLIGHT = 4 << 20;
  private static final int FILL_WINDOW = 1_024;
  private static final int WATCHED_KEYS = 64;
  private static final int SMALL_VALUE = 16;

  private final EmbeddedKv store;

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
  ObjectNode fill(int from, int to, int bytes) {
    int window = Math.max(1, Math.min(FILL_WINDOW, FILL_BYTES_IN_FLIGHT / bytes));
    return Callers.withoutRetries(window, i -> from + i < to, i -> put(from + i, bytes));
  }

  /** Overwrites random keys for some time. */
  ObjectNode write(int keys, int bytes, int window, int seconds) {
    return Callers.withoutRetries(
        window,
        Callers.during(seconds),
        i -> put(ThreadLocalRandom.current().nextInt(keys), bytes));
  }

  /** Reads random keys for some time. */
  ObjectNode read(int keys, int bytes, int window, int seconds) {
    return Callers.withoutRetries(
        window,
        Callers.during(seconds),
        i -> check(ThreadLocalRandom.current().nextInt(keys), bytes));
  }

  /**
   * Writes at a fixed rate until something has ended. Each wait counts from the time at which its
   * write was due.
   *
   * @param stays tells afterwards whether a key has stayed in its partition
   */
  ObjectNode waits(CompletableFuture<?> end, int rate, Predicate<String> stays) {
    AtomicLongArray longest = new AtomicLongArray(WATCHED_KEYS);
    long start = System.nanoTime();
    List<CompletableFuture<?>> writes = new ArrayList<>();
    Arrivals.Sender writer =
        (i, due) -> {
          int watched = (int) (i % WATCHED_KEYS);
          writes.add(
              store
                  .put("watched" + watched, value(i, SMALL_VALUE))
                  .thenRun(
                      () -> longest.accumulateAndGet(watched, System.nanoTime() - due, Math::max))
                  .toCompletableFuture());
        };
    Arrivals.even(rate, 0).run(due -> !end.isDone(), writer);
    writes.forEach(CompletableFuture::join);
    end.join();
    ObjectNode figures = JsonNodeFactory.instance.objectNode();
    figures.put("seconds", Results.thousandths((System.nanoTime() - start) / 1e9));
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
}

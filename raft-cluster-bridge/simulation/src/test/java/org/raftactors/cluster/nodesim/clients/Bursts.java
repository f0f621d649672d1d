package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.machine.Caller;

/**
 * Now and then lets one caller write to a few keys without waiting, so that its commands could
 * overtake each other. The other random requests rarely overlap in one client.
 */
final class Bursts {

  /** More than the proposals in flight from which a client sends the further ones in rounds. */
  private static final int THREADS = 12;

  private static final int DRIPS = 14;
  private static final Duration DRIPPING = Duration.ofSeconds(2);

  private final Calls calls;
  private final List<String> keys;
  private final List<BiFunction<Caller, String, CompletableFuture<Boolean>>> ways;
  private final RandomGenerator random;
  private boolean loading;

  /** Each way makes one write, and tells whether the write was acknowledged. */
  Bursts(
      Calls calls,
      List<String> keys,
      List<BiFunction<Caller, String, CompletableFuture<Boolean>>> ways) {
    this.calls = calls;
    this.keys = keys;
    this.ways = ways;
    this.random = calls.world.random("bursts of " + calls.chronicle.cluster());
    next();
  }

  void load(boolean on) {
    loading = on;
  }

  private void next() {
    calls.world.after(Duration.ofMillis(random.nextInt(20_000)), this::next);
    Caller at = loading ? calls.anyCaller(random) : null;
    if (at == null) {
      return;
    }
    var way = ways.get(random.nextInt(ways.size()));
    int first = random.nextInt(keys.size() - 2);
    Supplier<CompletableFuture<Boolean>> write =
        () ->
            loading
                ? way.apply(at, keys.get(first + random.nextInt(3)))
                : CompletableFuture.completedFuture(false);
    if (random.nextBoolean()) {
      rush(write);
    } else {
      for (int left = DRIPS; left > 0; left--) { // These meet faults, and queue during outages.
        calls.world.after(random.nextLong(DRIPPING.toNanos()), () -> calls.watch(write.get()));
      }
    }
  }

  /** An idle client uses no rounds for 10 ms, so one write comes that much before the threads. */
  private void rush(Supplier<CompletableFuture<Boolean>> write) {
    calls.watch(write.get());
    Duration later = Duration.ofMillis(random.nextInt(11, 19));
    for (int left = THREADS; left > 0; left--) {
      boolean again = left % 2 == 0;
      calls.world.after(
          later,
          () ->
              calls.judge(
                  write.get(),
                  done -> {
                    if (done && again) {
                      calls.watch(write.get());
                    }
                  }));
    }
  }
}

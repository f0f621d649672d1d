package org.raftactors.internal.support.process;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.slf4j.LoggerFactory;

/**
 * The work that a {@link TestClock} waits for, because it will end without a move of that clock.
 * Whoever passes work on stays busy until the receiver is. Thread-safe; nothing is durable.
 */
public final class PendingWork {

  /** After waiting so long in vain, the clock does not wait for as long again. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final long BETWEEN_ROUNDS_NANOS = 200_000;

  private final ProcessEnvironment process;
  private final Runnable holdClock;
  private final List<BooleanSupplier> watched = new CopyOnWriteArrayList<>();

  /** Those who are busy, and the real time until which they are awaited. */
  private final Map<Object, Long> busy = new HashMap<>();

  private final AtomicLong beginnings = new AtomicLong();

  // These belong to the test's thread.
  private long awaitedBeginnings;
  private long waitsAgainAt;

  PendingWork(ProcessEnvironment process, Runnable holdClock) {
    this.process = process;
    this.holdClock = holdClock;
    this.waitsAgainAt = process.nanoTime();
  }

  /** Adds a question, which the test's thread asks after work {@linkplain #mayHaveBegun began}. */
  public void watch(BooleanSupplier isBusy) {
    watched.add(isBusy);
  }

  public void mayHaveBegun() {
    beginnings.incrementAndGet();
    holdClock.run();
  }

  public synchronized void note(Object worker, boolean isBusy) {
    if (!isBusy) {
      busy.remove(worker);
    } else if (!busy.containsKey(worker)) {
      noteBusy(worker, PATIENCE);
    }
  }

  /** Notes work that may never end, and is awaited only for some real time. */
  public synchronized void noteBusy(Object worker, Duration patience) {
    busy.put(worker, process.nanoTime() + patience.toNanos());
    mayHaveBegun();
  }

  /** Blocks until a whole round of questions has found no work, and none has begun meanwhile. */
  void await() {
    long began = process.nanoTime();
    while (awaitedBeginnings != beginnings.get() && began - waitsAgainAt >= 0) {
      long seen = beginnings.get();
      watched.forEach(isBusy -> note(isBusy, isBusy.getAsBoolean()));
      long now = process.nanoTime();
      if (isAnyoneBusy(now)) {
        process.join(process.timer(BETWEEN_ROUNDS_NANOS));
      } else {
        awaitedBeginnings = seen;
      }
      if (now - began > PATIENCE.toNanos()) {
        waitsAgainAt = now + PATIENCE.toNanos();
        LoggerFactory.getLogger(TestClock.class)
            .warn("The test's clock moves on, although the replicas or their clients are busy");
      }
    }
  }

  private synchronized boolean isAnyoneBusy(long now) {
    return busy.values().stream().anyMatch(until -> until - now > 0);
  }
}

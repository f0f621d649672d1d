package org.raftactors.examples.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Waits for conditions, not for ever. */
final class Waiting {

  private static final long POLL_MILLIS = 100;

  private final CountDownLatch never = new CountDownLatch(1);
  private final int patienceSeconds;
  private final LongSupplier pauseLeft;

  /**
   * A waiter.
   *
   * @param patienceSeconds after which a condition is given up
   */
  Waiting(int patienceSeconds) {
    this(patienceSeconds, () -> 0);
  }

  /** A waiter that also sits out pauses, of which it is told the remaining milliseconds. */
  Waiting(int patienceSeconds, LongSupplier pauseLeft) {
    this.patienceSeconds = patienceSeconds;
    this.pauseLeft = pauseLeft;
  }

  /** Polls a condition until it holds; false if it does not in time. */
  boolean until(String what, BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(patienceSeconds);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - end > 0) {
        System.err.printf("chaos: waited %d s in vain for %s%n", patienceSeconds, what);
        return false;
      }
      pass(POLL_MILLIS);
    }
    return true;
  }

  /** Polls a condition without which the run cannot go on. */
  void require(String what, BooleanSupplier condition) throws InterruptedException {
    if (!until(what, condition)) {
      throw new IllegalStateException("it waited in vain for " + what);
    }
  }

  /** Polls until there is a value; nothing if there is none in time. */
  <T> Optional<T> value(String what, Supplier<Optional<T>> attempt) throws InterruptedException {
    List<T> found = new ArrayList<>();
    until(what, () -> attempt.get().map(found::add).isPresent());
    return found.stream().findFirst();
  }

  /** Lets time pass. */
  void pass(long millis) throws InterruptedException {
    var unused = never.await(millis, TimeUnit.MILLISECONDS);
    unused = never.await(pauseLeft.getAsLong(), TimeUnit.MILLISECONDS);
  }
}

package org.raftactors.examples.benchmark;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;

/**
 * The schedule of an open load, whose requests are due whether or not earlier ones are answered.
 *
 * @param rate requests a second, above 0
 * @param leastPauseNanos the shortest pause of the sender, which saves wake-ups at high rates
 */
record Arrivals(double rate, long leastPauseNanos) {

  /** Sends a request that was due at a time of {@link System#nanoTime}. */
  interface Sender {
    void send(long number, long due);
  }

  static Arrivals even(double rate, long leastPauseNanos) {
    return new Arrivals(rate, leastPauseNanos);
  }

  /**
   * Sends on this thread. A sender that has fallen behind catches up, and skips nothing.
   *
   * @param isWanted tells from the time at which the next request is due whether the load goes on
   */
  void run(LongPredicate isWanted, Sender sender) {
    long start = System.nanoTime();
    long now = start;
    long due = start;
    long number = 0;
    while (isWanted.test(due)) {
      if (due - now <= 0) {
        sender.send(number++, due);
        due = start + (long) (number * 1e9 / rate);
      } else {
        LockSupport.parkNanos(Math.max(leastPauseNanos, due - System.nanoTime()));
        now = System.nanoTime();
      }
    }
  }
}

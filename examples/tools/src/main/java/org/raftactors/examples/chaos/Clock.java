package org.raftactors.examples.chaos;

/** The one clock of a run: monotonic nanoseconds since its start. */
final class Clock {

  private final long start;

  /** A clock that is negative for a time, before the run starts. */
  Clock(long leadMillis) {
    start = System.nanoTime() + leadMillis * 1_000_000;
  }

  long now() {
    return System.nanoTime() - start;
  }

  long nowMillis() {
    return now() / 1_000_000;
  }
}

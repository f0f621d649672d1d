package org.raftactors.cluster.client;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.raftactors.core.DrainRate;

/**
 * Bounds the requests that a client has under way, in number and in bytes, and measures how fast
 * they end. Thread-safe. A refusal takes no lock, so a flood does not hold up the answers.
 */
final class Admission {

  /** Time for which an estimate of the pause is used again. */
  private static final long ESTIMATE_FOR = Duration.ofMillis(1).toNanos();

  private record Estimate(Duration retryAfter, long until) {}

  private final int maxRequests;
  private final long maxBytes;
  private final LongSupplier clock;
  private final DrainRate rate = new DrainRate();
  private final AtomicInteger requests = new AtomicInteger();
  private volatile long bytes;
  private volatile Estimate estimate = new Estimate(Duration.ZERO, Long.MIN_VALUE);

  Admission(int maxRequests, long maxBytes, LongSupplier clock) {
    this.maxRequests = maxRequests;
    this.maxBytes = maxBytes;
    this.clock = clock;
  }

  /** The number of requests under way, to be read only. */
  AtomicInteger underWay() {
    return requests;
  }

  /** Admits a request if there is room; one alone always has. To be followed by one release. */
  boolean admit(int size) {
    if (!hasRoom(size)) {
      return false;
    }
    synchronized (this) {
      if (!hasRoom(size)) {
        return false;
      }
      if (requests.getAndIncrement() == 0) {
        rate.filled(clock.getAsLong());
      }
      bytes += size;
      return true;
    }
  }

  boolean hasRoom(int size) {
    int open = requests.get();
    return open == 0 || (open < maxRequests && bytes + size <= maxBytes);
  }

  /** Notes that an admitted request has its outcome. */
  synchronized void release(int size) {
    bytes -= size;
    requests.decrementAndGet();
    rate.drained(1, clock.getAsLong());
  }

  /** The pause that a refusal suggests. */
  Duration retryAfter() {
    long now = clock.getAsLong();
    if (now >= estimate.until()) {
      synchronized (this) {
        estimate =
            new Estimate(
                Duration.ofNanos(rate.retryAfter(requests.get(), now)), now + ESTIMATE_FOR);
      }
    }
    return estimate.retryAfter();
  }
}

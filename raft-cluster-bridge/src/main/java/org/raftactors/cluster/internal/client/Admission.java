package org.raftactors.cluster.internal.client;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult.Rejected;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.internal.core.DrainRate;
import org.raftactors.internal.support.memory.HeapShare;

/**
 * Bounds the requests that a client has under way, in number and in bytes, and measures how fast
 * they end. Thread-safe. A refusal takes no lock, so a flood does not hold up the answers.
 *
 * <p>Up to the configured bounds, every request is admitted. Requests for a stopped or slow
 * partition can fill those bounds, since they wait for their whole deadline. So there is a
 * <b>reserve</b> of another quarter, which admits a request only while its partition holds less
 * than what is still free. Partitions that hold much cannot enter the reserve, and however many
 * partitions stop, each leaves as much free as it takes. With the defaults and one stopped
 * partition, another partition can still have 1,250 requests in flight, and the client never has
 * more than 12,500.
 *
 * <p>The {@link Reads} of a partition have a share of their own, so that slow reads leave room for
 * its writes.
 */
final class Admission {

  /** Names the share of the reads of a partition. The partition itself names that of its writes. */
  record Reads(PartitionId partition) {}

  /** Time for which a refusal, with its estimate of the pause, is used again. */
  private static final long ESTIMATE_FOR = Duration.ofMillis(1).toNanos();

  private static final int RESERVE_DIVISOR = 4;

  private record Refusal(Rejected<byte[]> rejection, long until) {}

  /** The requests of one partition that are under way. Written under the lock. */
  private static final class Share {
    volatile int requests;
    volatile long bytes;
  }

  private static final Share NOTHING = new Share();

  private final int maxRequests;
  private final long maxBytes;
  private final HeapShare heap;
  private final HeapShare.Holding held;
  private final LongSupplier clock;
  private final Consumer<Rejection> log;
  private final DrainRate rate = new DrainRate();
  private final AtomicInteger requests = new AtomicInteger();
  private final Map<Object, Share> shares = new ConcurrentHashMap<>();
  private volatile long bytes;
  private volatile @Nullable Refusal full;
  private volatile @Nullable Refusal backlog;

  /**
   * Makes one without requests.
   *
   * @param log gets each refusal when it is made, but not when it is used again
   */
  Admission(
      int maxRequests, long maxBytes, HeapShare heap, LongSupplier clock, Consumer<Rejection> log) {
    this.heap = heap;
    this.held = heap.hold();
    this.maxRequests = maxRequests;
    this.maxBytes = maxBytes;
    this.clock = clock;
    this.log = log;
  }

  /** The number of requests under way, to be read only. */
  AtomicInteger underWay() {
    return requests;
  }

  /** Admits a request if there is room; one alone always has. To be followed by one release. */
  boolean admit(Object holder, int size) {
    if (!hasRoom(holder, size)) {
      return false;
    }
    synchronized (this) {
      if (!hasRoom(holder, size)) {
        return false;
      }
      if (requests.getAndIncrement() == 0) {
        rate.filled(clock.getAsLong());
      }
      bytes += charge(size);
      held.set(bytes);
      Share share = shares.computeIfAbsent(holder, any -> new Share());
      share.requests++;
      share.bytes += charge(size);
      return true;
    }
  }

  boolean hasRoom(Object holder, int size) {
    int open = requests.get();
    if (open == 0 || (open < maxRequests && bytes + size <= maxBytes)) {
      return true;
    }
    // A burst may use what the heap's plan lends. The loan has its own part of the reserve.
    long most = maxBytes + (heap.limit() - heap.size()) / (RESERVE_DIVISOR + 1) * RESERVE_DIVISOR;
    if (open < maxRequests && bytes + size <= most) {
      return true;
    }
    Share share = shares.getOrDefault(holder, NOTHING);
    return share.requests < maxRequests - open + reserve(maxRequests)
        && share.bytes + size - reserve(most) <= most - bytes;
  }

  /** A request that was admitted alone can exceed the bound, but must not use up the reserve. */
  private long charge(int size) {
    return Math.min(size, maxBytes);
  }

  private static long reserve(long bound) {
    return Math.max(1, bound / RESERVE_DIVISOR);
  }

  /** Notes that an admitted request has its outcome. Returns the time, to save a reading. */
  synchronized long release(Object holder, int size) {
    Share share = Objects.requireNonNull(shares.get(holder));
    share.bytes -= charge(size);
    if (--share.requests == 0) {
      shares.remove(holder);
    }
    bytes -= charge(size);
    held.set(bytes);
    requests.decrementAndGet();
    long now = clock.getAsLong();
    rate.drained(1, now);
    return now;
  }

  /** The rejection of a request that found no room, with the pause that it suggests. */
  Rejected<byte[]> refusal(Object holder) {
    Share share = shares.getOrDefault(holder, NOTHING);
    boolean holdsMost = share.requests > maxRequests / 2 || share.bytes > maxBytes / 2;
    Refusal last = holdsMost ? backlog : full;
    long now = clock.getAsLong();
    if (last != null && now < last.until()) {
      return last.rejection();
    }
    Rejected<byte[]> rejection =
        Rejected.of(
            holdsMost ? RejectCause.PARTITION_BACKLOG : RejectCause.CLIENT_FULL, retryAfter(now));
    if (holdsMost) {
      backlog = new Refusal(rejection, now + ESTIMATE_FOR);
    } else {
      full = new Refusal(rejection, now + ESTIMATE_FOR);
    }
    log.accept(rejection);
    return rejection;
  }

  private synchronized Duration retryAfter(long now) {
    return Duration.ofNanos(rate.retryAfter(requests.get(), now));
  }
}

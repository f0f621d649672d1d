package org.raftactors.internal.support.monitoring;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Uniform sample of the key positions that the clients of an actor system ask for. Its size depends
 * on neither the load nor the number of partitions. Any thread adds to it, and the node ends its
 * windows; applications have no use for it.
 */
public final class KeyTraffic implements Extension {

  /**
   * The requests of a window that has ended.
   *
   * @param requestsPerSecond estimate for all keys
   * @param positions of requests that were chosen at random, in any order
   */
  public record Sample(double requestsPerSecond, List<Long> positions) {}

  private static final class Id extends ExtensionId<KeyTraffic> {
    @Override
    public KeyTraffic createExtension(ActorSystem<?> system) {
      ProcessEnvironment process = ProcessEnvironment.of(system);
      return new KeyTraffic(process.nanoTime(), process.random());
    }
  }

  /** A reservoir that is offered one request of {@code stride}, a power of two. */
  private record Window(long begin, int stride, AtomicLong offered, AtomicLongArray positions) {
    Window(long begin, int stride) {
      this(begin, stride, new AtomicLong(), new AtomicLongArray(KEPT));
    }
  }

  /** The most requests that a node samples in one window, from which it estimates the load. */
  static final int KEPT = 8_192;

  /** The most requests that count for one report of another process, which bounds its cost. */
  private static final long MOST_REPORTED = 1 << 22;

  private static final int WIDEST_STRIDE = 64;
  private static final Id ID = new Id();

  private final RandomGenerator random;
  private volatile Window open;

  KeyTraffic(long now, RandomGenerator random) {
    this.random = random;
    open = new Window(now, 1);
  }

  /**
   * The sample of an actor system.
   *
   * @param system the actor system
   * @return always the same
   */
  public static KeyTraffic get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Notes a request. Under load, most calls write no shared memory.
   *
   * @param position of its key
   */
  public void saw(long position) {
    Window window = open;

    if ((random.nextInt() & (window.stride() - 1)) == 0) {
      offer(window, position);
    }
  }

  /**
   * Notes the requests of a client in another process.
   *
   * @param requests their number
   * @param positions a uniform sample of the positions of their keys
   */
  public void sawElsewhere(long requests, List<Long> positions) {
    Window window = open;
    // The random addend rounds without a bias, so that quiet clients count too.
    long offers =
        (Math.min(requests, MOST_REPORTED) + random.nextInt(window.stride())) / window.stride();
    for (long i = 0; i < offers && !positions.isEmpty(); i++) {
      offer(window, positions.get(random.nextInt(positions.size())));
    }
  }

  private void offer(Window window, long position) {
    long before = window.offered().getAndIncrement();
    long slot = before < KEPT ? before : random.nextLong(before + 1);
    if (slot < KEPT) {
      window.positions().lazySet((int) slot, position);
    }
  }

  /**
   * Ends the window and begins the next. Called by one thread.
   *
   * @param now as of {@link System#nanoTime}
   * @return the requests since the last call
   */
  public Sample endWindow(long now) {
    Window ended = open;
    long offered = ended.offered().get();
    long requests = offered * ended.stride();
    long stride = Long.highestOneBit(Math.max(1, requests / KEPT));
    open = new Window(now, (int) Math.min(WIDEST_STRIDE, stride));
    return new Sample(
        requests * 1e9 / Math.max(1, now - ended.begin()),
        IntStream.range(0, (int) Math.min(KEPT, offered))
            .mapToObj(ended.positions()::get)
            .toList());
  }
}

package org.raftactors.internal.network.remoting;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Tells from the answers to all pings of this process whether the way to a host is congested. A
 * full queue drops packets, and TCP waits twice as long after each loss of the same packet. So one
 * connection can deliver nothing for many seconds while the others work, and a new connection would
 * fare no better. Thread-safe. Nothing is durable.
 *
 * <p>An answer is <b>late</b> if it takes more than 150 ms. That bound is fixed, because a process
 * that starts amid a congestion has no faster answer to compare with. So a very distant host counts
 * as congested, too. A cut brings no answers at all, so it is no congestion.
 */
public final class Congestion {

  private static final long LATE_NANOS = 150_000_000;

  /** A single pause of a process seldom makes so many answers late. */
  private static final int LEAST_LATE = 3;

  /** Bounds the count, so that three prompt answers end any congestion. */
  private static final int MOST_LATE = 5;

  /** A host that has answered nothing for this time may have been cut off meanwhile. */
  private static final long LASTS_NANOS = 6_000_000_000L;

  /** Each late answer raises {@code late} by one, and each other answer lowers it. */
  private record Answers(int late, long lastAt) {}

  private final Map<String, Answers> hosts = new HashMap<>();
  private final LongSupplier clock;

  /** Begins without answers. The clock gives monotonic nanoseconds. */
  public Congestion(LongSupplier clock) {
    this.clock = clock;
  }

  /** Returns the one instance of a process. */
  public static Congestion of(ProcessEnvironment process) {
    return process.shared(Congestion.class, () -> new Congestion(process::nanoTime));
  }

  /** Notes the nanoseconds that a host took to answer a ping, on any connection. */
  public synchronized void answered(String host, long took) {
    int late = late(host) + (took > LATE_NANOS ? 1 : -1);
    long now = clock.getAsLong();
    if (hosts.put(host, new Answers(Math.max(0, Math.min(late, MOST_LATE)), now)) == null) {
      hosts.values().removeIf(each -> now - each.lastAt() > LASTS_NANOS);
    }
  }

  /** Tells whether a host still answers, and most of its recent answers were late. */
  public synchronized boolean affects(String host) {
    return late(host) >= LEAST_LATE;
  }

  private int late(String host) {
    Answers last = hosts.get(host);
    return last == null || clock.getAsLong() - last.lastAt() > LASTS_NANOS ? 0 : last.late();
  }

  /** Returns the time for which an open link to a host may be silent now. */
  public long linkTimeout(String host, long usual) {
    return affects(host) ? 10 * usual : usual;
  }
}

package org.raftactors.cluster.internal.runtime.state;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Notices that this process stood still for so long that another one may have gone on with its
 * data, as with a suspended machine whose volume was moved. From the first look after that until
 * the others have been asked, no replica may promise anything. Both clocks are read, since the
 * monotonic one may stand still with the machine. For any thread; nothing is durable.
 */
public final class Standstill {

  private record Seen(long nanos, long millis) {}

  /** Well below the shortest life of a request id. */
  private static final long LONG_MILLIS = 20_000;

  private static final long DRAINING_NANOS = Duration.ofSeconds(5).toNanos();

  private final LongSupplier nanos;
  private final LongSupplier millis;
  private volatile long limitMillis = Long.MAX_VALUE;
  private volatile Seen last;

  /** Standstills that were noticed, and how many of them the others have been asked about. */
  private volatile long count;

  private volatile long ruledOut;
  private volatile long drainsUntil;

  Standstill(LongSupplier nanos, LongSupplier millis) {
    this.nanos = nanos;
    this.millis = millis;
    this.last = seen();
    this.drainsUntil = last.nanos();
  }

  private Seen seen() {
    return new Seen(nanos.getAsLong(), millis.getAsLong());
  }

  /** Begins to look: from now on somebody has to ask more often than this. */
  public void watch(Duration limit) {
    last = seen();
    limitMillis = limit.toMillis();
  }

  /** True if the process has run all the time, as far as can be seen, or the others were asked. */
  public boolean isRuledOut() {
    return count() == ruledOut;
  }

  /** Tells whether the sockets may still hold messages from before a long standstill. */
  boolean mayHaveOldMessages() {
    return count() > 0 && nanos.getAsLong() - drainsUntil < 0;
  }

  /** Looks at the clocks, and returns the number of standstills so far. */
  public long count() {
    Seen before = last;
    long now = nanos.getAsLong();
    long wall = millis.getAsLong();
    long passed = Math.max((now - before.nanos()) / 1_000_000, wall - before.millis());
    if (passed > limitMillis) {
      if (passed >= LONG_MILLIS) {
        drainsUntil = now + DRAINING_NANOS;
      }
      return isFirstToNotice(before) ? count : count();
    }
    if (passed != 0) {
      last = new Seen(now, wall);
    }
    return count;
  }

  /** Several threads may notice the same one, or write what they saw before it. */
  @SuppressWarnings("ReferenceEquality") // each look that changes anything makes a new one
  private synchronized boolean isFirstToNotice(Seen before) {
    if (last != before) {
      return false;
    }
    count++;
    last = seen();
    return true;
  }

  /**
   * The others know of nothing that is missing here.
   *
   * @param asked the number of standstills when they were asked: a later one is not ruled out
   */
  public void goOn(long asked) {
    ruledOut = asked;
  }
}

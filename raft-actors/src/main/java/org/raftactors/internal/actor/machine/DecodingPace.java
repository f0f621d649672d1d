package org.raftactors.internal.actor.machine;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.slf4j.LoggerFactory;

/**
 * Gives turns to the checks of waiting commands in one process, so that together they use about a
 * twentieth of one processor, however many replicas there are. Thread-safe; nothing is durable.
 */
public final class DecodingPace {

  /** A turn ends with the first command after this time. Requests may wait behind it. */
  public static final long TURN_NANOS = Duration.ofMillis(1).toNanos();

  private static final int SHARE = 20;

  /** A turn that has met a pause of the process must not stop all checks for long. */
  private static final long LONGEST_REST_NANOS = Duration.ofSeconds(2).toNanos();

  /** The checks share their log, so that one mistake makes one line for all partitions. */
  public final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(DecodingPace.class));

  private final LongSupplier nanos;
  private long freeAt;

  public DecodingPace(LongSupplier nanos) {
    this.nanos = nanos;
    this.freeAt = nanos.getAsLong();
  }

  public long nanos() {
    return nanos.getAsLong();
  }

  /** Reserves the next free turn, and returns the time until it begins. */
  public synchronized Duration reserve() {
    long now = nanos();
    long wait = Math.max(0, freeAt - now);
    freeAt = now + wait + SHARE * TURN_NANOS;
    return Duration.ofNanos(wait);
  }

  /** Postpones the turns that are not yet reserved, if a turn has taken too long. */
  public synchronized void turnTook(long tookNanos) {
    freeAt += Math.min(LONGEST_REST_NANOS, SHARE * Math.max(0, tookNanos - TURN_NANOS));
  }
}

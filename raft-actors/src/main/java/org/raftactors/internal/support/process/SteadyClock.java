package org.raftactors.internal.support.process;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The wall clock of a process, without a leap forward that has not lasted. Meanwhile it goes on as
 * the monotonic clock does. It is never later than the wall clock, so it follows a leap backward at
 * once, and also the undoing of that leap.
 *
 * <p>All replicas of a process share it. So a replica knows of a leap even if it sleeps, starts or
 * is elected meanwhile. Somebody always reads the clock, because the replica of the system
 * partition never sleeps. Thread-safe. Nothing is durable, so a process believes the wall clock
 * with which it starts.
 */
public final class SteadyClock {

  /** The time for which a leap must last. It is over a minute, because clocks drift. */
  public static final Duration LASTING = Duration.ofSeconds(65);

  private static final Logger logger = LoggerFactory.getLogger(SteadyClock.class);

  /** A smaller change between two readings is no leap. */
  private static final long TOLERANCE_MILLIS = 1_000;

  private static final long NO_LEAP = Long.MIN_VALUE;

  private final LongSupplier nanos;
  private final LongSupplier wallMillis;

  /** The wall clock minus the monotonic clock, as far as that is believed. */
  private long believedLead;

  /** The monotonic milliseconds at which the present leap was first seen. */
  private long leaptAt = NO_LEAP;

  // The range of the leads since then. A leap has lasted only up to its nearer end.
  private long leastLead;
  private long greatestLead;

  SteadyClock(LongSupplier nanos, LongSupplier wallMillis) {
    this.nanos = nanos;
    this.wallMillis = wallMillis;
    this.believedLead = wallMillis.getAsLong() - TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong());
  }

  /** Returns the clock of a process, which begins with the first call. */
  public static SteadyClock of(ProcessEnvironment process) {
    return process.shared(
        SteadyClock.class, () -> new SteadyClock(process::nanoTime, process::currentTimeMillis));
  }

  /** Reads the clock, in milliseconds since 1970. */
  public synchronized long millis() {
    // In this order, a pause between the two readings does not look like a leap forward.
    long wall = wallMillis.getAsLong();
    long now = TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong());
    long lead = wall - now;
    if (Math.abs(lead - believedLead) <= TOLERANCE_MILLIS) {
      believedLead = lead;
      leaptAt = NO_LEAP;
    } else if (leaptAt == NO_LEAP) {
      leaptAt = now;
      leastLead = lead;
      greatestLead = lead;
      if (lead > believedLead) {
        logger.warn(
            "The wall clock has leapt forward by {} ms, or the machine was suspended. The log time"
                + " follows this clock only after the leap has lasted for {} s. If half or more of"
                + " the clocks have leapt, writes that use that time may be rejected meanwhile."
                + " After a leap of more than a week, the only voter of a partition rejects them"
                + " until the clock is set right or the node is restarted",
            lead - believedLead,
            LASTING.toSeconds());
      }
    } else {
      leastLead = Math.min(leastLead, lead);
      greatestLead = Math.max(greatestLead, lead);
      if (now - leaptAt >= LASTING.toMillis()) {
        believedLead = Math.max(leastLead, Math.min(believedLead, greatestLead));
        leaptAt = NO_LEAP;
      }
    }
    return Math.min(wall, now + believedLead);
  }
}

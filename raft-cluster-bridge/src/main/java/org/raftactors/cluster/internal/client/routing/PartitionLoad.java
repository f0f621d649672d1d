package org.raftactors.cluster.internal.client.routing;

import java.time.Duration;
import org.raftactors.internal.core.DrainRate;

/**
 * Congestion control of one sender to one partition, without I/O, clock or threads. It limits
 * nothing until the leader says that it is overloaded. Then a window keeps less in flight than the
 * leader took, and grows with each commit until the leader refuses again.
 *
 * <p>A proposal that would wait too long behind the window is refused at once. Otherwise the leader
 * would get only proposals whose deadlines are near, and do all its work in vain. Once it refuses,
 * it keeps the queue short: a long one would only add latency.
 *
 * <p>The longest wait is half of the proposal's time, and an eighth once refusals have begun. An
 * exactly-once request needs most of its time for failovers, so its {@code ExactlyOncePipeline}
 * counts only a sixth of a time above 5 s, but at least 5 s. With the default deadline of 30 s,
 * such a request may queue for 2.5 s, or for 625 ms once refusals have begun. No such request is
 * refused before the queue {@link #isMeasured}.
 */
public final class PartitionLoad {

  private static final double OPEN = Integer.MAX_VALUE;
  private static final int MIN_WINDOW = 8;
  private static final double DECREASE = 0.75;
  private static final double INCREASE_PER_COMMIT = 0.125;

  /** Share of its time that a proposal may be expected to wait before refusals begin. */
  private static final double SHARE = 0.5;

  /** Share of its time that a proposal may be expected to wait while others are being refused. */
  private static final double SHARE_WHILE_SHEDDING = 0.125;

  private static final long SHEDDING_LASTS = Duration.ofSeconds(1).toNanos();

  private final DrainRate rate = new DrainRate();
  private double window = OPEN;
  private boolean draining;
  private int committedSinceRefusal;
  private long sheddingUntil;
  private long busySince;
  private long committedWhileBusy;

  /** Proposals with more time than this are not refused because others are. */
  private long sheddingUpTo;

  /** Lifts the limits, and leaves the time until now out of the rate: it was idle, or lost. */
  public void restart(long now) {
    rate.filled(now);
    busySince = now;
    committedWhileBusy = 0;
    forget();
  }

  /** Lifts the limits: they say nothing about another leader. */
  public void forget() {
    window = OPEN;
    draining = false;
  }

  /** Notes a refusal as overloaded. Only a sender that uses the window calls {@link #drained}. */
  public void overloaded() {
    if (!draining) {
      draining = true;
      committedSinceRefusal = 0;
    }
  }

  public void committed(long now) {
    rate.drained(1, now);
    committedWhileBusy++;
    if (draining) {
      committedSinceRefusal++;
    } else {
      window = Math.min(OPEN, window + INCREASE_PER_COMMIT);
    }
  }

  /**
   * Notes that nothing is in flight any more.
   *
   * @return true if commits since a refusal have made room, so that a pause would idle the leader
   */
  public boolean drained() {
    if (!draining) {
      return false;
    }
    draining = false;
    window = Math.max(MIN_WINDOW, DECREASE * committedSinceRefusal);
    return committedSinceRefusal > 0;
  }

  /** Number of proposals that may leave behind those in flight. */
  public int room(int inFlight) {
    return Math.max(0, (int) window - inFlight);
  }

  /** Tells whether proposals wait because of the load. */
  public boolean holdsBack(int inFlight) {
    return draining || room(inFlight) == 0;
  }

  /**
   * Tells whether the queue has lasted and moved enough to judge a proposal with so much time.
   * Until then the rate is that of lone proposals, which says little about a queue.
   */
  public boolean isMeasured(long time, long now) {
    return now - busySince
        >= (committedWhileBusy < MIN_WINDOW ? SHARE : SHARE_WHILE_SHEDDING) * time;
  }

  /** Decides whether a new proposal is refused, behind so many that wait or are in flight. */
  public boolean refuses(int queued, long deadline, long now) {
    if (queued < (draining ? MIN_WINDOW : window)) {
      return false;
    }
    long wait = rate.timeFor(queued, now);
    long time = deadline - now;
    boolean shedding = now < sheddingUntil && time <= sheddingUpTo;
    if (wait <= (shedding ? SHARE_WHILE_SHEDDING : SHARE) * time) {
      return false;
    }
    if (!shedding) {
      sheddingUpTo = 2 * time;
    }
    sheddingUntil = now + SHEDDING_LASTS;
    return true;
  }

  public Duration retryAfter(int queued, long now) {
    return Duration.ofNanos(rate.retryAfter(queued, now));
  }
}

package org.raftactors.cluster.internal.client.routing;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.Rejection;
import org.raftactors.cluster.internal.support.settings.ClientSettings;
import org.raftactors.internal.support.util.BackOff;

/**
 * Exponential back-off with full jitter: many clients that failed together do not return together.
 *
 * <p>A partition that is being split or merged is about to serve, and nothing is wrong with it. Its
 * first pauses are <b>brisk</b>: each is a small part of the wait so far, and so adds little to it.
 */
public final class RetryPauses {

  private static final long BRISK_FOR = Duration.ofSeconds(3).toNanos();
  private static final int BRISK_PART = 8;

  /** Pauses in a row until the first look, and brisk ones between two looks. */
  private static final int LOOK_AFTER = 3;

  private final long min;
  private final long max;
  private final RandomGenerator random;
  private final BooleanSupplier reshaping;
  private BackOff bound;
  private int failures;
  private int briskPauses;
  private long briskWait;
  private boolean wasBrisk;

  /**
   * Makes one without failures.
   *
   * @param reshaping true while the partition has an open split or merge
   */
  public RetryPauses(ClientSettings settings, RandomGenerator random, BooleanSupplier reshaping) {
    this.min = settings.backOffMin().toNanos();
    this.max = settings.backOffMax().toNanos();
    this.bound = BackOff.of(min, max);
    this.random = random;
    this.reshaping = reshaping;
  }

  /** Tells whether all replicas should be asked who leads during the pause that has just begun. */
  boolean isLookDue() {
    return wasBrisk ? briskPauses % LOOK_AFTER == 0 : failures + briskPauses >= LOOK_AFTER;
  }

  void reset() {
    bound = bound.reset();
    failures = 0;
    briskPauses = 0;
    briskWait = 0;
  }

  /**
   * The wait that a rejection needs. A replica that starts names the time of an election. A broken
   * replica names the time until its restart, but another replica may serve long before. A change
   * of leaders may end at any moment, so only the back-off applies to it.
   */
  public Duration after(Rejection rejection) {
    RejectReason reason = rejection.reason();
    if (reason == RejectReason.NOT_LEADER
        || rejection.cause().equals(RejectCause.LEADER_TRANSFER)
        || (reason == RejectReason.RESTORING && isBrisk())) {
      return Duration.ZERO;
    }
    Duration longest = Duration.ofNanos(max);
    return Retries.isOfOneReplica(rejection) && rejection.retryAfter().compareTo(longest) > 0
        ? longest
        : rejection.retryAfter();
  }

  /** The next pause in nanoseconds, at least the given one. */
  public long next(Duration atLeast) {
    wasBrisk = isBrisk();
    return Math.max(atLeast.toNanos(), wasBrisk ? nextBrisk() : nextDoubled());
  }

  boolean isBrisk() {
    return briskWait < BRISK_FOR && reshaping.getAsBoolean();
  }

  private long nextBrisk() {
    long most = Math.min(max, Math.max(min, briskWait / BRISK_PART));
    long pause = most - random.nextLong(most / 2 + 1);
    briskPauses++;
    briskWait += pause;
    return pause;
  }

  private long nextDoubled() {
    long pause = random.nextLong(bound.pause() + 1);
    bound = bound.doubled();
    failures++;
    return pause;
  }
}

package org.raftactors.cluster.client;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.raftactors.RejectReason;
import org.raftactors.cluster.settings.ClientSettings;

/**
 * Exponential back-off with full jitter: many clients that failed together do not return together.
 *
 * <p>A partition that is being split or merged is about to serve, and nothing is wrong with it. Its
 * first pauses are <b>brisk</b>: each is a small part of the wait so far, and so adds little to it.
 */
final class BackOff {

  private static final long BRISK_FOR = Duration.ofSeconds(3).toNanos();
  private static final int BRISK_PART = 8;

  /** Pauses in a row until the first look, and brisk ones between two looks. */
  private static final int LOOK_AFTER = 3;

  private final long min;
  private final long max;
  private final RandomGenerator random;
  private final BooleanSupplier reshaping;
  private int failures;
  private int briskPauses;
  private long briskWait;
  private boolean wasBrisk;

  /**
   * Makes one without failures.
   *
   * @param reshaping true while the partition has an open split or merge
   */
  BackOff(ClientSettings settings, RandomGenerator random, BooleanSupplier reshaping) {
    this.min = settings.backOffMin().toNanos();
    this.max = settings.backOffMax().toNanos();
    this.random = random;
    this.reshaping = reshaping;
  }

  /** Tells whether all replicas should be asked who leads during the pause that has just begun. */
  boolean isLookDue() {
    return wasBrisk ? briskPauses % LOOK_AFTER == 0 : failures + briskPauses >= LOOK_AFTER;
  }

  void reset() {
    failures = 0;
    briskPauses = 0;
    briskWait = 0;
  }

  /** The wait that a rejection needs. A replica that starts names the time of an election. */
  Duration after(RejectReason reason, Duration retryAfter) {
    boolean starts = reason == RejectReason.RESTORING || reason == RejectReason.NOT_LEADER;
    return starts && isBrisk() ? Duration.ZERO : retryAfter;
  }

  /** The next pause in nanoseconds, at least the given one. */
  long next(Duration atLeast) {
    wasBrisk = isBrisk();
    return Math.max(atLeast.toNanos(), wasBrisk ? nextBrisk() : nextDoubled());
  }

  private boolean isBrisk() {
    return briskWait < BRISK_FOR && reshaping.getAsBoolean();
  }

  private long nextBrisk() {
    long bound = Math.min(max, Math.max(min, briskWait / BRISK_PART));
    long pause = bound - random.nextLong(bound / 2 + 1);
    briskPauses++;
    briskWait += pause;
    return pause;
  }

  private long nextDoubled() {
    int doublings = Math.min(failures, 30);
    failures++;
    long bound = min << doublings >> doublings == min ? Math.min(max, min << doublings) : max;
    return random.nextLong(bound + 1);
  }
}

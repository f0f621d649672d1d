package org.raftactors.internal.commands.post;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.raftactors.KeyRange;

/**
 * The times of the passes of a {@link PairSweep}. A pass is due twice in each quiet time. It is
 * <i>late</i> while its pace would not end it before the next pass is due, and the sweep is
 * <i>behind</i> once a pass has lasted for longer than the quiet time. A pass in which failures
 * have left out most old marks does not count as ended.
 */
final class SweepPace {

  /** With a shorter quiet time, a mere election could make a sweep count as behind. */
  private static final long LEAST_ALLOWED_MILLIS = 60_000;

  private final LongSupplier nanos;
  private final long quietMillis;
  private long dueNanos;

  /** When the first of the last passes became due, if none of them counts as ended. */
  private OptionalLong failingSince = OptionalLong.empty();

  /** Takes the monotonic time. */
  SweepPace(LongSupplier nanos, long quietMillis) {
    this.nanos = nanos;
    this.quietMillis = quietMillis;
  }

  /** Sets the time at which a pass is due. It is negative for a pass that has begun earlier. */
  void dueIn(Duration delay) {
    dueNanos = nanos.getAsLong() + delay.toNanos();
  }

  /** Returns the time since the present pass became due, or zero before that. */
  Duration spent() {
    return Duration.ofNanos(Math.max(0, nanos.getAsLong() - dueNanos));
  }

  private long spentMillis() {
    return TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - dueNanos);
  }

  /** A pass reads the marks in the order of their positions, which tells the share that is done. */
  boolean isLateAt(String target, KeyRange partition) {
    long passed = partition.space().position(target) - partition.first();
    long all = partition.last() - partition.first();
    return isLateAt((double) (passed >>> 1) / (double) Math.max(1, all >>> 1));
  }

  boolean isLateAt(double share) {
    return spentMillis() > quietMillis * (0.05 + 0.4 * share);
  }

  boolean hasMissedTheNextPass() {
    return spentMillis() > quietMillis / 2;
  }

  /** Notes the end of a pass, and whether failures have left out most of its old marks. */
  void passEnded(boolean failed) {
    failingSince = failed ? OptionalLong.of(failingSince.orElse(dueNanos)) : OptionalLong.empty();
  }

  /** Returns the time since the present pass became due, or the failed passes before it. */
  Duration unfinishedFor() {
    return Duration.ofNanos(Math.max(0, nanos.getAsLong() - failingSince.orElse(dueNanos)));
  }

  boolean isBehind() {
    return unfinishedFor().toMillis() > Math.max(quietMillis, LEAST_ALLOWED_MILLIS);
  }
}

package org.raftactors.state.internal.store;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.raftactors.StorageFailure;
import org.raftactors.internal.support.monitoring.StateStoreSample;
import org.raftactors.internal.support.monitoring.StateStoreSample.Condition;
import org.raftactors.state.internal.storage.Fault;
import org.raftactors.state.internal.storage.Storage;

/**
 * Remembers the failures of a database: what operators are told, and when the next opening is due.
 * It does no I/O, and is not thread-safe. Times are those of a monotonic clock in nanoseconds.
 */
final class Health {

  /** An opening alone proves little, since the replicas may fail again while they catch up. */
  static final long PROVEN = Duration.ofSeconds(5).toNanos();

  static final long FIRST_PAUSE = Duration.ofMillis(100).toNanos();
  static final long LONGEST_PAUSE = Duration.ofSeconds(30).toNanos();

  /** The pause begins anew after the database has been open for this long. */
  static final long FORGIVEN = Duration.ofMinutes(1).toNanos();

  private @Nullable StorageFailure failure;
  private @Nullable String damage;
  private long failures;
  private long failedAt;
  private long pause;

  /** Counts a failure that ends an opening, or prevents it. */
  void failed(StorageFailure cause, long now) {
    failures++;
    failedAt = now;
    pause = Math.min(LONGEST_PAUSE, Math.max(FIRST_PAUSE, 2 * pause));
    worsened(cause);
  }

  /** Replaces the failure by a later failure that tells more. */
  void worsened(StorageFailure cause) {
    failure = cause;
    if (Fault.of(cause) == Fault.DAMAGED) {
      damage = cause.getMessage();
    }
  }

  /** Gives the failure that has not yet been overcome, or null. */
  @Nullable StorageFailure failure() {
    return failure;
  }

  boolean mayOpen(long now) {
    return failure == null || now - failedAt >= pause;
  }

  /** Notes an opening, and whether a damaged database is kept beside it. */
  void opened(boolean keepsDamaged, String location) {
    if (failure != null && Fault.of(failure) == Fault.DAMAGED) {
      failure = null;
    }
    if (keepsDamaged && damage == null) {
      damage = "The state store in " + location + " was found damaged earlier";
    }
  }

  /** Notes for how long the present opening has worked, and tells whether that ends a failure. */
  boolean worked(long nanos, boolean lacksRoom) {
    if (failure != null && Fault.of(failure) == Fault.FULL && lacksRoom) {
      return false;
    }
    if (nanos >= FORGIVEN) {
      pause = 0;
    }
    boolean overcome = failure != null && nanos >= PROVEN;
    if (overcome) {
      failure = null;
    }
    return overcome;
  }

  boolean isRebuilding() {
    return damage != null;
  }

  void rebuilt() {
    damage = null;
  }

  StateStoreSample sample(String location, Storage.Figures figures) {
    String problem = failure == null ? damage : failure.getMessage();
    return new StateStoreSample(
        location,
        condition(),
        problem == null ? "" : problem,
        figures.diskBytes(),
        figures.unflushedBytes(),
        figures.cacheBytes(),
        figures.cacheHits(),
        figures.cacheMisses(),
        figures.flushes(),
        failures);
  }

  private Condition condition() {
    if (failure == null) {
      return damage == null ? Condition.HEALTHY : Condition.DAMAGED;
    }
    return switch (Fault.of(failure)) {
      case FULL -> Condition.FULL;
      case DAMAGED -> Condition.DAMAGED;
      case OTHER -> Condition.FAILING;
    };
  }
}

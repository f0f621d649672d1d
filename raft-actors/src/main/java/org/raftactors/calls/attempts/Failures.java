package org.raftactors.calls.attempts;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** Remembers the failures of one kind on a node. Belongs to a {@link CallSchedule}. */
final class Failures {

  private static final int LEAST_KEYS = 3;
  private static final long LEAST_NANOS = Duration.ofSeconds(20).toNanos();
  private static final long MEMORY_NANOS = Duration.ofMinutes(10).toNanos();

  /** The first keys that have failed since the last success. */
  private final Set<String> inARow = new HashSet<>();

  private long firstAt;
  private long lastAt;

  void failed(String key, long now) {
    if (inARow.isEmpty() || now - lastAt >= MEMORY_NANOS) {
      inARow.clear();
      firstAt = now;
    }
    if (inARow.size() < LEAST_KEYS) {
      inARow.add(key);
    }
    lastAt = now;
  }

  void succeeded() {
    inARow.clear();
  }

  /** Gives {@link KindStatus#onlyFails}. */
  boolean onlyFails(long now) {
    return inARow.size() == LEAST_KEYS
        && lastAt - firstAt >= LEAST_NANOS
        && now - lastAt < MEMORY_NANOS;
  }
}

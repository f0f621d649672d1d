package org.raftactors.calls.attempts;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import org.raftactors.calls.PendingCall;

/**
 * Remembers the failures of one kind on a node. A failure marks its key until that key's next
 * success. Belongs to a {@link CallSchedule}.
 */
final class Failures {

  private static final int MOST_MARKS = 10_000;
  private static final int LEAST_KEYS = 3;
  private static final long LEAST_NANOS = Duration.ofSeconds(20).toNanos();
  private static final long MEMORY_NANOS = Duration.ofMinutes(10).toNanos();

  /** The positions of the marked keys, which may be long. The latest failure comes last. */
  private final Set<Long> marks = new LinkedHashSet<>();

  /** The first keys that have failed since the last success. */
  private final Set<Long> inARow = new HashSet<>();

  private long firstAt;
  private long lastAt;

  void failed(PendingCall call, long now) {
    Long key = call.position();
    marks.remove(key);
    marks.add(key);
    if (marks.size() > MOST_MARKS) {
      marks.remove(marks.iterator().next());
    }
    if (inARow.isEmpty() || now - lastAt >= MEMORY_NANOS) {
      inARow.clear();
      firstAt = now;
    }
    if (inARow.size() < LEAST_KEYS) {
      inARow.add(key);
    }
    lastAt = now;
  }

  void succeeded(PendingCall call) {
    marks.remove(call.position());
    inARow.clear();
  }

  boolean marks(PendingCall call) {
    return marks.contains(call.position());
  }

  /** Gives {@link KindStatus#onlyFails}. */
  boolean onlyFails(long now) {
    return inARow.size() == LEAST_KEYS
        && lastAt - firstAt >= LEAST_NANOS
        && now - lastAt < MEMORY_NANOS;
  }
}

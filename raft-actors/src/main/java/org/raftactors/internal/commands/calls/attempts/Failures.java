package org.raftactors.internal.commands.calls.attempts;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.raftactors.internal.commands.calls.PendingCall;

/**
 * Remembers the failures of one kind on a node. A failure marks its key until that key's next
 * success. Belongs to a {@link CallSchedule}.
 */
final class Failures {

  private static final int MOST_MARKS = 10_000;
  private static final int LEAST_KEYS = 3;
  private static final long LEAST_NANOS = Duration.ofSeconds(20).toNanos();
  private static final long MEMORY_NANOS = Duration.ofMinutes(10).toNanos();

  /** The time of each mark, by the position of its key. The latest failure comes last. */
  private final Map<Long, Long> marks = new LinkedHashMap<>();

  /** The first keys that have failed since the last success. */
  private final Set<Long> inARow = new HashSet<>();

  private long firstAt;
  private long lastAt;

  /** A key that has kept failing while another one succeeded says nothing about the node. */
  private long marksCountFrom = Long.MIN_VALUE;

  void failed(PendingCall call, long now) {
    Long key = call.position();
    long since = Objects.requireNonNullElse(marks.remove(key), now);
    marks.put(key, since);
    if (marks.size() > MOST_MARKS) {
      marks.remove(marks.keySet().iterator().next());
    }
    if (inARow.isEmpty() || now - lastAt >= MEMORY_NANOS) {
      firstAt = now;
    }
    if (inARow.size() < LEAST_KEYS && since >= marksCountFrom) {
      inARow.add(key);
    }
    lastAt = now;
  }

  void succeeded(PendingCall call, long now) {
    marksCountFrom = now - LEAST_NANOS;
    marks.remove(call.position());
    inARow.clear();
  }

  boolean marks(PendingCall call) {
    return marks.containsKey(call.position());
  }

  /** Gives {@link KindStatus#onlyFails}. */
  boolean onlyFails(long now) {
    return inARow.size() == LEAST_KEYS
        && lastAt - firstAt >= LEAST_NANOS
        && now - lastAt < MEMORY_NANOS;
  }
}

package org.raftactors.internal.commands.calls.attempts;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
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

  private static final long SLOW_MEMORY_NANOS = Duration.ofMinutes(1).toNanos();

  /** A mark is slow if its key's last failure was. */
  private record Mark(long since, boolean isSlow) {}

  /** The marks by the positions of their keys. The latest failure comes last. */
  private final Map<Long, Mark> marks = new LinkedHashMap<>();

  /** The first keys that have failed since the last success. */
  private final Set<Long> inARow = new HashSet<>();

  private long firstAt;
  private long lastAt;
  private long slowUntil = Long.MIN_VALUE;

  /** A key that has kept failing while another one succeeded says nothing about the node. */
  private long marksCountFrom = Long.MIN_VALUE;

  void failed(PendingCall call, boolean isSlow, long now) {
    Long key = call.position();
    Mark earlier = marks.remove(key);
    long since = earlier == null ? now : earlier.since();
    marks.put(key, new Mark(since, isSlow));
    slowUntil = isSlow ? now + SLOW_MEMORY_NANOS : slowUntil;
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

  boolean marksAsSlow(PendingCall call) {
    Mark mark = marks.get(call.position());
    return mark != null && mark.isSlow();
  }

  boolean wereSlowLately(long now) {
    return now < slowUntil;
  }

  /** Gives {@link KindStatus#onlyFails}. */
  boolean onlyFails(long now) {
    return inARow.size() == LEAST_KEYS
        && lastAt - firstAt >= LEAST_NANOS
        && now - lastAt < MEMORY_NANOS;
  }
}

package org.raftactors.internal.core;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.step.StepBound;

/**
 * The open {@link Round} of a leader that records outcomes. Its proposals stay gathered until the
 * answer comes, so that every refusal still finds them. Nothing here is durable.
 */
final class Rounds {

  static final StepBound MOST_ENTRIES = new StepBound("entries in a round", 4_096, 2);

  /** When each gathered proposal was admitted. A round may take only the first of them. */
  private final ArrayDeque<Long> admittedAt = new ArrayDeque<>(0);

  private @Nullable Round open;
  private long beganAt;

  /** So many of the first gathered proposals were in a void round. */
  private int offeredBefore;

  void admitted(long now) {
    admittedAt.add(now);
  }

  boolean isOpen() {
    return open != null;
  }

  @SuppressWarnings("ReferenceEquality") // A void round may equal its successor.
  boolean isOpen(Round round) {
    return round == open;
  }

  Round begin(
      List<LogEntry> entries,
      List<Proposal> gathered,
      long mostBytes,
      boolean timeMayLeap,
      long now) {
    List<@Nullable Object> waiters = new ArrayList<>(entries.size());
    for (int i = 0; i < entries.size(); i++) {
      waiters.add(i < offeredBefore ? null : gathered.get(i).waiter());
    }
    beganAt = now;
    open =
        new Round(
            entries,
            waiters,
            admittedAt.stream().limit(entries.size()).toList(),
            mostBytes,
            timeMayLeap);
    return open;
  }

  long beganAt() {
    return beganAt;
  }

  /** Makes the open round void, so that its answer is ignored. */
  void cancel() {
    offeredBefore = Math.max(offeredBefore, open == null ? 0 : open.entries().size());
    open = null;
  }

  /** Forgets the gathered proposals at all other places. No round may be open. */
  void retain(IntPredicate stays) {
    int offered = offeredBefore;
    for (int place = 0, count = admittedAt.size(); place < count; place++) {
      Long at = admittedAt.remove();
      if (stays.test(place)) {
        admittedAt.add(at);
      } else if (place < offered) {
        offeredBefore--;
      }
    }
  }

  /** Ends any round, and forgets the first proposals. Returns when the next one was admitted. */
  long end(int proposals, long now) {
    open = null;
    offeredBefore = Math.max(0, offeredBefore - proposals);
    for (int i = 0; i < proposals; i++) {
      admittedAt.remove();
    }
    return admittedAt.isEmpty() ? now : admittedAt.element();
  }
}

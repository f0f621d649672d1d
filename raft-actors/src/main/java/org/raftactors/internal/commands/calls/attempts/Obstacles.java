package org.raftactors.internal.commands.calls.attempts;

import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.calls.attempts.KindStatus.Cause;

/**
 * Logs whatever holds back the calls of one kind on a node, once for as long as it lasts. Belongs
 * to a {@link CallSchedule}.
 */
final class Obstacles {

  /** Shorter waits are ordinary, such as that of a starting node for its cluster's map. */
  private static final int REVIEWS = 5;

  /** The number of reviews in a row that have found each cause. */
  private Map<Cause, Integer> seen = Map.of();

  void review(Set<CallQueue> queues, Function<CallQueue, @Nullable Cause> obstacleOf) {
    Map<Cause, Integer> present = new EnumMap<>(Cause.class);
    for (CallQueue queue : queues) {
      Cause cause = queue.count > 0 ? obstacleOf.apply(queue) : null;
      if (cause != null && !present.containsKey(cause)) {
        int reviews = seen.getOrDefault(cause, 0) + 1;
        present.put(cause, reviews);
        if (reviews == REVIEWS) {
          CallLog.isHeldBack(queue.sweep.partition(), queue.kind, cause);
        }
      }
    }
    seen = present;
  }
}

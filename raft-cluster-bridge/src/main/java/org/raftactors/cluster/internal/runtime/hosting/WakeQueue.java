package org.raftactors.cluster.internal.runtime.hosting;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.raftactors.PartitionId;
import org.raftactors.internal.core.sleep.WakeCause;

/** Sleeping replicas that wait to be woken, the most urgent first. Not thread-safe. */
final class WakeQueue {

  /** Urgency of a replica, and its price in wakes. */
  enum Turn {
    /** The partition has lost its leader, and this node is the first of the survivors. */
    FIRST(WakeCause.LEADER_GONE, 1),
    /** The partition may have no leader. */
    NEXT(WakeCause.CHECK, 1),
    /** No election waits for it. A node that is back has to start a replica for each of these. */
    LAST(WakeCause.CHECK, 30);

    private final WakeCause cause;
    private final int price;

    Turn(WakeCause cause, int price) {
      this.cause = cause;
      this.price = price;
    }
  }

  private final Map<Turn, Set<PartitionId>> waiting = new EnumMap<>(Turn.class);

  /** Never above 0 between two calls: nothing is saved up for a burst. */
  private double credit;

  void add(PartitionId partition, Turn turn) {
    waiting.computeIfAbsent(turn, any -> new LinkedHashSet<>()).add(partition);
  }

  void remove(PartitionId partition) {
    waiting.values().forEach(queue -> queue.remove(partition));
  }

  /** Takes back the turns that hurry towards an election. */
  void removeUrgent(PartitionId partition) {
    waiting.forEach(
        (turn, queue) -> {
          if (turn != Turn.LAST) {
            queue.remove(partition);
          }
        });
  }

  boolean lacks(PartitionId partition) {
    return waiting.values().stream().noneMatch(queue -> queue.contains(partition));
  }

  boolean isEmpty() {
    return waiting.values().stream().allMatch(Set::isEmpty);
  }

  /** Takes out as many as a number of wakes pays for. */
  Map<PartitionId, WakeCause> take(double wakes) {
    credit += wakes;
    Map<PartitionId, WakeCause> taken = new LinkedHashMap<>();
    waiting.forEach(
        (turn, queue) -> {
          while (credit > 0 && !queue.isEmpty()) {
            PartitionId partition = queue.iterator().next();
            remove(partition);
            taken.put(partition, turn.cause);
            credit -= turn.price;
          }
        });
    credit = Math.min(credit, 0);
    return taken;
  }
}

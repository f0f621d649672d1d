package org.raftactors.internal.actor.intake;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceTable;
import org.raftactors.internal.core.once.LaneId;

/**
 * The requests that a leader has taken of each lane in its term. It keeps two kinds of requests out
 * of the log: one whose predecessor was refused, and a copy of one that is still under way. Neither
 * would have an effect, so all this may be forgotten at any time. Belongs to the shell.
 */
final class TakenNumbers {
  private record Request(LaneId lane, long number) {}

  private record Taken(Request request, long index) {}

  private final Map<LaneId, Long> highest = new HashMap<>();
  private final Set<Request> underWay = new HashSet<>();
  private final ArrayDeque<Taken> byIndex = new ArrayDeque<>();

  /** Tells whether a request is worth an entry. Of an unknown lane, the first one is believed. */
  boolean admits(ExactlyOnceEntry.Numbered request) {
    if (highest.size() > ExactlyOnceTable.MAX_LANES) {
      highest.clear();
    }
    Long known = highest.putIfAbsent(request.lane(), request.after());
    return (known == null || request.after() <= known)
        && !underWay.contains(new Request(request.lane(), request.number()));
  }

  /** Notes that a request becomes the entry at an index. */
  void took(ExactlyOnceEntry.Numbered numbered, long index) {
    Request request = new Request(numbered.lane(), numbered.number());
    highest.merge(request.lane(), request.number(), Math::max);
    underWay.add(request);
    byIndex.add(new Taken(request, index));
  }

  /** Forgets the requests that are applied, and those that the core refused after all. */
  void keepBetween(long appliedIndex, long lastProposedIndex) {
    while (!byIndex.isEmpty() && byIndex.getFirst().index() <= appliedIndex) {
      underWay.remove(byIndex.removeFirst().request());
    }
    while (!byIndex.isEmpty() && byIndex.getLast().index() > lastProposedIndex) {
      underWay.remove(byIndex.removeLast().request());
    }
  }

  boolean isIdle() {
    return byIndex.isEmpty();
  }
}

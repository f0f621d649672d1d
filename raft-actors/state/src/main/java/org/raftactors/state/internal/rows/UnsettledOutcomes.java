package org.raftactors.state.internal.rows;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.raftactors.internal.commands.calls.StoredCalls;
import org.raftactors.internal.core.post.Letter;

/**
 * Counts the stored outcomes of each kind whose letters still wait, and those that keys have
 * refused. Leaders slow a kind that has many, so that a bad deployment cannot go on calling while
 * its keys refuse the results. Belongs to the {@link RowsCalls}; nothing is durable.
 */
final class UnsettledOutcomes {

  /** Leaders stop a kind long before it has so many unsettled outcomes. */
  private static final int MOST_WATCHED = 4_096;

  /** A stalled key gets no attempts anyway, and must not stop its kind for all other keys. */
  private static final int MOST_OF_A_STALLED_KEY = 16;

  /** The letter with this number from a key to itself. */
  private record Watched(long number, String kind) {}

  private final Map<String, ArrayDeque<Watched>> byKey = new HashMap<>(0);
  private final Map<String, Integer> counts = new HashMap<>(0);
  private final Map<String, Integer> refused = new HashMap<>(0);
  private final Map<String, Long> setAside = new HashMap<>(0);

  /** Notes the letter that an outcome has become. */
  void sent(String kind, Letter letter, boolean isStalled) {
    if (isStalled) {
      setAside.merge(kind, 1L, Long::sum);
    } else if (count(kind) < MOST_WATCHED) {
      byKey
          .computeIfAbsent(letter.from(), any -> new ArrayDeque<>(1))
          .add(new Watched(letter.number(), kind));
      counts.merge(kind, 1, Integer::sum);
    }
  }

  /** Sets aside the outcomes of a key, and counts a few of each kind as refused. */
  void stalled(String key) {
    Map<String, Integer> seen = new HashMap<>();
    for (Watched each : Objects.requireNonNullElse(byKey.remove(key), List.<Watched>of())) {
      String kind = each.kind();
      counts.merge(kind, -1, Integer::sum);
      setAside.merge(kind, 1L, Long::sum);
      if (seen.merge(kind, 1, Integer::sum) <= MOST_OF_A_STALLED_KEY) {
        refused.put(kind, Math.min(StoredCalls.MOST_REFUSED, refused(kind) + 1));
      }
    }
  }

  /** Notes an outcome that has reached its key or has no command, and writes off one refusal. */
  void accepted(String kind) {
    refused.computeIfPresent(kind, (any, count) -> count == 1 ? null : count - 1);
  }

  /** Notes that any letter has stopped waiting, and so have the earlier letters of its pair. */
  void settled(Letter letter) {
    ArrayDeque<Watched> ofKey =
        byKey.isEmpty() || !letter.from().equals(letter.to()) ? null : byKey.get(letter.from());
    while (ofKey != null && !ofKey.isEmpty() && ofKey.element().number() <= letter.number()) {
      String kind = ofKey.remove().kind();
      counts.merge(kind, -1, Integer::sum);
      accepted(kind);
    }
    if (ofKey != null && ofKey.isEmpty()) {
      byKey.remove(letter.from());
    }
  }

  int count(String kind) {
    return counts.getOrDefault(kind, 0);
  }

  int refused(String kind) {
    return refused.getOrDefault(kind, 0);
  }

  long setAside(String kind) {
    return setAside.getOrDefault(kind, 0L);
  }

  void clear() {
    byKey.clear();
    counts.clear();
    refused.clear();
    setAside.clear();
  }
}

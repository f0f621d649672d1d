package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.raftactors.PartitionId;

/**
 * The bases of partitions that were merged or removed lately. The newest table does not name these
 * bases, but the earlier points still need them. Thread-safe; nothing is durable.
 */
final class EndedLines {

  /** The last segment whose table named each base. */
  private final Map<BaseName, SegmentName> bases = new ConcurrentHashMap<>();

  /** Notes the lines that have ended between two tables. */
  void note(Table before, Table after) {
    for (Line line : before.lines().values()) {
      BaseName base = line.start().base();
      if (base != null && !after.lines().containsKey(line.id())) {
        bases.put(base, before.name());
      }
    }
  }

  /**
   * Returns a partition whose base is lost, and reports each loss only once. Pruning spares half of
   * {@code keep} even if a clock leaps. A base whose segment is gone too was purged.
   */
  Optional<PartitionId> audit(Inventory inventory, Duration keep, long nowMillis)
      throws IOException {
    bases.values().removeIf(last -> Math.abs(nowMillis - last.millis()) > keep.toMillis() / 2);
    Map<BaseName, SegmentName> lost = new HashMap<>(bases);
    if (lost.isEmpty()) {
      return Optional.empty();
    }
    Set<SegmentName> purged = new HashSet<>(lost.values());
    inventory.forEach(
        name -> {
          if (name instanceof BaseName base) {
            lost.remove(base);
          } else if (name instanceof SegmentName segment) {
            purged.remove(segment);
          }
        });
    bases.keySet().removeAll(lost.keySet());
    lost.values().removeAll(purged);
    return lost.keySet().stream().map(BaseName::partition).sorted().findFirst();
  }
}

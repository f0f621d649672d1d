package org.raftactors.cluster.internal.map.placement;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.support.settings.AutoReshapeSettings;

/**
 * Remembers which partitions have been busy, and which were reshaped, within the last cool-down.
 * Nothing is durable, and a new history assumes the worst: all were busy, and all known plans ended
 * just now. Times are monotonic nanoseconds.
 */
final class LoadHistory {

  /**
   * Load above the limit at every poll since some time.
   *
   * @param boundary has divided the load at each of these; empty if none has at any
   */
  record Heat(long since, Optional<Long> boundary, LoadProfile profile) {}

  private final AutoReshapeSettings settings;
  private final Map<PartitionId, Long> reshapedAt = new HashMap<>();
  private final Map<PartitionId, Long> usedAt = new HashMap<>();
  private Map<PartitionId, Heat> hot = Map.of();
  private Set<Long> endedPlans = Set.of();
  private long completeSince;
  private long now;

  LoadHistory(AutoReshapeSettings settings, long now) {
    this.settings = settings;
    this.completeSince = now;
    this.now = now;
  }

  void observe(ClusterMap map, Reports reports, long time) {
    now = time;
    completeSince = reports.isComplete() ? completeSince : now;
    for (Plan plan : map.ended()) {
      if (!endedPlans.contains(plan.id())) {
        reshapedAt.put(plan.source(), now);
        plan.target().ifPresent(target -> reshapedAt.put(target, now));
      }
    }
    endedPlans = map.ended().stream().map(Plan::id).collect(Collectors.toSet());
    Map<PartitionId, Heat> stillHot = new HashMap<>();
    for (PartitionId id : reports.partitions()) {
      if (reports.requests(id) >= settings.mergeRequests()) {
        usedAt.put(id, now);
      }
      if (reports.requests(id) > settings.splitRequests()) {
        Optional.ofNullable(map.partition(id))
            .flatMap(MappedPartition::range)
            .map(range -> new LoadProfile(reports.figures(id), range))
            .filter(profile -> !profile.isEmpty())
            .ifPresent(profile -> stillHot.put(id, continued(hot.get(id), profile)));
      }
    }
    hot = stillHot;
    reshapedAt.values().removeIf(this::hasCooled);
    usedAt.values().removeIf(this::hasCooled);
  }

  /** A hot spot that wanders begins anew each time: no split would keep it divided. */
  private Heat continued(@Nullable Heat before, LoadProfile profile) {
    Optional<Long> best = profile.boundary();
    return before != null && before.boundary().map(profile::divides).orElse(best.isEmpty())
        ? new Heat(before.since(), before.boundary(), profile)
        : new Heat(now, best, profile);
  }

  /** The load of a partition, if it has been too high for long enough. */
  Optional<Heat> heat(PartitionId partition) {
    return Optional.ofNullable(hot.get(partition))
        .filter(heat -> now - heat.since() >= settings.sustain().toNanos());
  }

  boolean isQuiet(PartitionId partition) {
    return hasCooled(completeSince) && !usedAt.containsKey(partition);
  }

  boolean wasReshaped(PartitionId partition) {
    return reshapedAt.containsKey(partition);
  }

  private boolean hasCooled(long since) {
    return now - since >= settings.coolDown().toNanos();
  }
}

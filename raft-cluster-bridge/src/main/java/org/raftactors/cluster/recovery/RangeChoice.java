package org.raftactors.cluster.recovery;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.PositionRange;
import org.raftactors.cluster.system.RecoveredMap;

/**
 * Gives each key to the chosen log that held it last. Logs and map end at moments of their own, so
 * their ranges may overlap or leave gaps; the generation of a key only grows, and decides. Keys
 * that no log holds go to empty partitions. No I/O.
 */
final class RangeChoice {

  static final PositionRange ALL = new PositionRange(0, -1);

  /** Generations for the entries that cut a log to its range, on both sides. */
  private static final int CUTS = 2;

  private final ClusterMap map;
  private final Map<PartitionId, SurvivingLog> logs;
  private final NavigableMap<Long, PositionRange> taken = new TreeMap<>(Long::compareUnsigned);
  private final Map<PartitionId, PositionRange> ranges = new HashMap<>();
  private final Set<PartitionId> partitions = new TreeSet<>();
  private long lastPartition;
  private long lastGeneration;

  /**
   * Decides.
   *
   * @param map the newest that has survived
   * @param logs the best one of each partition that has any
   * @param lineage of the newest cluster among the survivors
   */
  RangeChoice(ClusterMap map, Map<PartitionId, SurvivingLog> logs, List<String> lineage) {
    this.map = map;
    this.logs = logs;
    map.partitions().all().forEach(each -> see(map.lastPartition(), each.generation()));
    map.plans()
        .forEach(each -> see(0, Math.max(each.targetGeneration(), each.reopenedGeneration())));
    for (SurvivingLog log : logs.values()) {
      see(log.partition(), log.keys().generation());
      log.keys().splits().forEach(split -> see(split.child(), split.generation()));
    }
    logs.values().stream()
        .sorted(
            Comparator.comparingInt((SurvivingLog log) -> lineage.indexOf(log.cluster()))
                .thenComparingLong(log -> log.keys().since())
                .thenComparingLong(SurvivingLog::partition)
                .reversed())
        .forEach(this::place);
    map.partitions().all().forEach(this::fill);
  }

  private void see(long partition, long generation) {
    lastPartition = Math.max(lastPartition, partition);
    lastGeneration = Math.max(lastGeneration, generation);
  }

  private void place(SurvivingLog log) {
    PartitionId id = new PartitionId(log.partition());
    Optional<PositionRange> held = log.keys().range(id, map);
    if (held.isEmpty()) {
      if (!map.isGone(id)) {
        partitions.add(id);
      }
      return;
    }
    PositionRange range =
        log.keys()
            .lastSplit()
            .filter(this::isUnapplied)
            .map(split -> held.get().union(split.moved()))
            .orElse(held.get());
    firstGap(range).ifPresent(gap -> give(id, gap));
  }

  /**
   * A parent's state loses its keys only once that of the child is durable beside it, where it
   * stays until the plan is closed.
   */
  private boolean isUnapplied(HeldKeys.Split split) {
    PartitionId child = new PartitionId(split.child());
    return !logs.containsKey(child)
        && (split.child() > map.lastPartition()
            || map.plans().stream()
                .anyMatch(
                    plan ->
                        plan.target().equals(Optional.of(child))
                            && plan.targetGeneration() == split.generation()));
  }

  private void fill(MappedPartition mapped) {
    if (mapped.name().isPresent()) {
      partitions.add(mapped.id());
    }
    for (Optional<PositionRange> gap = mapped.range().flatMap(this::firstGap);
        gap.isPresent();
        gap = mapped.range().flatMap(this::firstGap)) {
      boolean isUsed = logs.containsKey(mapped.id()) || partitions.contains(mapped.id());
      PartitionId id = isUsed ? new PartitionId(++lastPartition) : mapped.id();
      // An empty log learns a range only by giving the rest away.
      give(
          id, gap.get().equals(ALL) ? RecoveredMap.initialRange(map, id).orElseThrow() : gap.get());
    }
  }

  private void give(PartitionId id, PositionRange range) {
    taken.put(range.first(), range);
    ranges.put(id, range);
    partitions.add(id);
  }

  /** Finds the first positions of a range that no partition has yet. */
  private Optional<PositionRange> firstGap(PositionRange within) {
    long first = within.first();
    for (var owner = taken.floorEntry(first);
        owner != null && owner.getValue().contains(first);
        owner = taken.floorEntry(first)) {
      if (owner.getValue().contains(within.last())) {
        return Optional.empty();
      }
      first = owner.getValue().last() + 1;
    }
    Long next = taken.higherKey(first);
    return Optional.of(
        new PositionRange(first, next != null && within.contains(next) ? next - 1 : within.last()));
  }

  /** Lists the partitions that go on, by id. */
  Set<PartitionId> partitions() {
    return partitions;
  }

  /**
   * Returns the highest id given. With changed ranges it is one that no partition has: cuts name
   * it.
   */
  long lastPartition() {
    return lastGeneration > 1 ? lastPartition + 1 : lastPartition;
  }

  /** Says in words how a partition goes on, if its log or the map say otherwise; else nothing. */
  String change(PartitionId id) {
    Optional<PositionRange> range = Optional.ofNullable(ranges.get(id));
    MappedPartition mapped = map.partition(id);
    SurvivingLog log = logs.get(id);
    if (range.isEmpty()) {
      return log != null && log.keys().sealed() ? " Its removal is undone." : "";
    }
    boolean isAsMapped =
        mapped != null && mapped.range().equals(range) && (log == null || fits(log.keys(), mapped));
    return isAsMapped
        ? ""
        : " A split or merge has survived in part only: it now holds " + range.get() + ".";
  }

  private boolean fits(HeldKeys keys, MappedPartition mapped) {
    return !keys.sealed()
        && keys.generation() >= mapped.generation()
        && keys.range(mapped.id(), map).equals(mapped.range());
  }

  /** Tells how a partition begins. Also after a step back, the generation of its keys grows. */
  RecoveredMap.Founding founding(PartitionId id, NodeId node) {
    SurvivingLog log = logs.get(id);
    long generation = lastGeneration == 1 ? 1 : lastGeneration + CUTS + 1;
    return new RecoveredMap.Founding(
        node,
        Optional.ofNullable(ranges.get(id)),
        log != null && change(id).isEmpty() ? log.keys().generation() : generation);
  }
}

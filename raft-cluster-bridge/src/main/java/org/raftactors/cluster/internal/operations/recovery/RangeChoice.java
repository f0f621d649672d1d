package org.raftactors.cluster.internal.operations.recovery;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.Plan.Kind;
import org.raftactors.cluster.internal.map.system.Plan.Phase;
import org.raftactors.cluster.internal.map.system.PositionRange;
import org.raftactors.cluster.internal.map.system.RecoveredMap;

/**
 * Gives each key to the chosen log that held it last. Logs and map end at moments of their own, so
 * their ranges may overlap or leave gaps; the generation of a key only grows, and decides. A parent
 * keeps the keys of a child that has left no log. Keys that no log holds go to empty partitions. No
 * I/O.
 *
 * <p>No split, merge or removal stays open. If that changes the range of a partition, its loss is
 * at least possible. These are the outcomes, by what the survivors have:
 *
 * <ul>
 *   <li>The parent before or during its split, and nothing of the child: the parent has all keys.
 *   <li>The parent after its split but without a later snapshot, and nothing of the child: the
 *       parent has all keys, but the child's writes are lost.
 *   <li>The parent with a snapshot after its split, and nothing of the child: an empty partition
 *       gets the child's keys.
 *   <li>The child, and the parent from before the split: both go on, and the parent drops the
 *       child's keys.
 *   <li>The sealed source of a merge, or a copy of its state, and no log that has absorbed it: the
 *       source accepts writes again.
 *   <li>A partition that has absorbed the source, with a later snapshot: the merged partition goes
 *       on.
 *   <li>Such a partition without a later snapshot: both partitions are as before the merge, and the
 *       later writes are lost.
 * </ul>
 *
 * <p>A parent can take back the keys of several children, except for keys that a more recent log
 * owns. A partition has one contiguous range, so if a more recent log owns the middle of an older
 * log's range, the older log keeps only the lower part. Keys that the chosen log has given away
 * before its newest snapshot, or in an earlier recovery, are not taken from an older log of the
 * same partition.
 */
final class RangeChoice {

  static final PositionRange ALL = new PositionRange(0, -1);

  /** Generations for the entries that cut a log to its range, on both sides. */
  private static final int CUTS = 2;

  /**
   * Keys that a log can go on with. The claim with the highest rank and generation gets a key.
   *
   * @param rank place in the lineage of the cluster that the claim counts for
   * @param since a generation in which the log had these keys
   * @param undone the split that gave these keys away; empty for the range at the end of the log
   */
  private record Claim(SurvivingLog log, int rank, long since, Optional<HeldKeys.Split> undone) {}

  private final ClusterMap map;
  private final Map<PartitionId, SurvivingLog> logs;
  private final NavigableMap<Long, PositionRange> taken = new TreeMap<>(Long::compareUnsigned);
  private final Map<PartitionId, PositionRange> ranges = new HashMap<>();
  private final Set<PartitionId> partitions = new TreeSet<>();
  private final Map<PartitionId, List<HeldKeys.Split>> undone = new HashMap<>();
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
    see(map.lastPartition(), 0);
    map.partitions().all().forEach(each -> see(each.id().value(), each.generation()));
    map.plans()
        .forEach(each -> see(0, Math.max(each.targetGeneration(), each.reopenedGeneration())));
    for (SurvivingLog log : logs.values()) {
      see(log.partition(), log.keys().generation());
      log.keys().splits().forEach(split -> see(split.child(), split.generation()));
    }
    logs.values().stream()
        .flatMap(log -> claims(log, lineage))
        .sorted(
            Comparator.comparingInt(Claim::rank)
                .thenComparingLong(Claim::since)
                .thenComparing(claim -> claim.undone().isEmpty())
                .thenComparingLong(claim -> claim.log().partition())
                .reversed())
        .forEach(this::grant);
    map.partitions().all().forEach(this::fill);
  }

  private void see(long partition, long generation) {
    lastPartition = Math.max(lastPartition, partition);
    lastGeneration = Math.max(lastGeneration, generation);
  }

  /**
   * Lists the keys that a log has: its range, and those of each child without a log. A recovered
   * cluster takes precedence over the cluster before, but only with ranges that are up to date. An
   * earlier range may stem from the copied log, so its generation decides.
   */
  private Stream<Claim> claims(SurvivingLog log, List<String> lineage) {
    int cluster = lineage.indexOf(log.cluster());
    int before = Math.max(0, cluster - 1);
    PartitionId id = new PartitionId(log.partition());
    MappedPartition mapped = map.partition(id);
    boolean lags = mapped == null ? map.isGone(id) : log.keys().generation() < mapped.generation();
    return Stream.concat(
        Stream.of(new Claim(log, lags ? before : cluster, log.keys().since(), Optional.empty())),
        log.keys().splits().stream()
            .filter(split -> !logs.containsKey(new PartitionId(split.child())))
            .map(split -> new Claim(log, before, split.generation(), Optional.of(split))));
  }

  private void grant(Claim claim) {
    PartitionId id = new PartitionId(claim.log().partition());
    Optional<PositionRange> held = claim.log().keys().range(id, map);
    if (claim.undone().isPresent()) {
      undo(id, claim.undone().get());
    } else if (held.isPresent()) {
      firstGap(held.get()).ifPresent(gap -> give(id, gap));
    } else if (!map.isGone(id)) {
      partitions.add(id);
    }
  }

  /** Gives a parent the keys of a child back, if they are free and adjoin those that it has. */
  private void undo(PartitionId parent, HeldKeys.Split split) {
    PositionRange has = ranges.get(parent);
    Optional<PositionRange> gap =
        firstGap(split.moved()).filter(free -> has == null || has.adjoins(free));
    if (gap.isPresent()) {
      give(parent, has == null ? gap.get() : has.union(gap.get()));
      undone.computeIfAbsent(parent, any -> new ArrayList<>()).add(split);
    }
  }

  /**
   * Lists the partitions without a log whose keys a partition goes on with, in an earlier state,
   * although they are known to have gone on by themselves.
   *
   * @param damaged the partitions of which a damaged replica has survived
   */
  Set<PartitionId> lostChildren(PartitionId id, Set<PartitionId> damaged) {
    Set<PartitionId> lost = new TreeSet<>();
    for (HeldKeys.Split split : undone.getOrDefault(id, List.of())) {
      PartitionId child = new PartitionId(split.child());
      if (damaged.contains(child) || wasCarriedOut(child)) {
        lost.add(child);
      }
    }
    PositionRange range = ranges.get(id);
    for (PartitionId other : damaged) {
      boolean overlaps =
          Optional.ofNullable(map.partition(other))
              .flatMap(MappedPartition::range)
              .filter(its -> range != null && range.contains(its.first()))
              .isPresent();
      if (overlaps && !partitions.contains(other)) {
        lost.add(other);
      }
    }
    return lost;
  }

  /** Tells whether the map has closed the split of a child, and is not known to have dropped it. */
  private boolean wasCarriedOut(PartitionId child) {
    return map.isSettled(child)
        && map.ended().stream()
            .noneMatch(
                plan ->
                    plan.kind() == Kind.SPLIT
                        && plan.phase() == Phase.DROPPED
                        && plan.target().equals(Optional.of(child)));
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

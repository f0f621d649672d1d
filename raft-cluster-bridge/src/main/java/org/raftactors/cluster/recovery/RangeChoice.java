package org.raftactors.cluster.recovery;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.recovery.SurvivingLog.Stage;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.Plan;
import org.raftactors.cluster.system.PositionRange;
import org.raftactors.cluster.system.RecoveredMap;

/**
 * Finds the ranges that the chosen logs hold. Each log ends at a moment of its own, and so does the
 * map: a split or merge that the logs lack is undone, one that the map lacks is completed. A log
 * that then still belongs to another range is a misfit, and must not be used. No I/O.
 */
final class RangeChoice {

  /** A partition while its range is being found. */
  private static final class Part {
    private Optional<PositionRange> range;
    private long generation;

    /** Later generations in which it has the same range. */
    private final Set<Long> alike = new HashSet<>();

    private final List<String> undone = new ArrayList<>();

    Part(Optional<PositionRange> range, long generation) {
      this.range = range;
      this.generation = generation;
    }

    void become(PositionRange other, long inGeneration) {
      range = Optional.of(other);
      generation = inGeneration;
      alike.clear();
    }

    boolean knows(Stage stage) {
      return stage.generation() == generation || alike.contains(stage.generation());
    }
  }

  private final ClusterMap map;
  private final Map<PartitionId, SurvivingLog> logs;
  private final NavigableMap<PartitionId, Part> parts = new TreeMap<>();

  /** All that the map knows, the newest of each partition first. */
  private final List<Plan> plans = new ArrayList<>();

  private final long unusedGeneration;

  /**
   * Decides.
   *
   * @param map the newest that has survived
   * @param logs the best one of each partition that has any
   */
  RangeChoice(ClusterMap map, Map<PartitionId, SurvivingLog> logs) {
    this.map = map;
    this.logs = logs;
    plans.addAll(map.ended());
    plans.addAll(map.plans());
    Collections.reverse(plans);
    map.partitions().all().stream()
        .filter(each -> !each.isRetired())
        .forEach(each -> parts.put(each.id(), new Part(each.range(), each.generation())));
    unusedGeneration =
        1
            + Stream.of(
                    parts.values().stream().map(part -> part.generation),
                    logs.values().stream().map(log -> log.lastStage().generation()),
                    plans.stream()
                        .map(plan -> Math.max(plan.targetGeneration(), plan.reopenedGeneration())))
                .flatMap(each -> each)
                .reduce(1L, Math::max);
    plans.forEach(this::follow);
    for (PartitionId id = parts.firstKey(); id != null; id = parts.higherKey(id)) {
      followSplits(id); // children have higher ids
    }
  }

  private void follow(Plan plan) {
    switch (plan.phase()) {
      case PLANNED, ABANDONED -> leaveOpen(plan);
      case DECIDED -> completeMerge(plan);
      case DROPPED -> {
        if (lags(plan.source(), plan.reopenedGeneration())) {
          part(plan.source()).generation = plan.sourceGeneration();
          leaveOpen(plan);
        }
      }
      default -> {
        if (plan.kind() == Plan.Kind.SPLIT) {
          undoSplit(plan);
        } else if (plan.kind() == Plan.Kind.MERGE) {
          undoMerge(plan);
        }
      }
    }
  }

  /** Neither a seal nor its end changes the range. */
  private void leaveOpen(Plan plan) {
    part(plan.source()).alike.add(plan.reopenedGeneration());
    if (plan.kind() != Plan.Kind.SPLIT) {
      part(plan.source()).alike.add(plan.fencedGeneration());
    }
  }

  private void completeMerge(Plan plan) {
    PartitionId survivor = plan.target().orElseThrow();
    SurvivingLog log = logs.get(survivor);
    if (log != null && log.stages().get(0).generation() == plan.targetGeneration()) {
      part(survivor).become(range(survivor).union(range(plan.source())), plan.targetGeneration());
      parts.remove(plan.source());
    } else {
      leaveOpen(plan);
      part(plan.source()).undone.add(plan.title());
    }
  }

  /**
   * A parent that ends before the split still has the child's keys. So has one that is about to
   * apply it: its state loses them only once the child's is durable beside it.
   */
  private void undoSplit(Plan plan) {
    PartitionId parent = plan.source();
    PartitionId child = plan.target().orElseThrow();
    long generation = plan.fencedGeneration();
    SurvivingLog log = logs.get(parent);
    if (log == null
        || logs.containsKey(child)
        || !isIn(parent, generation)
        || !isIn(child, generation)) {
      return;
    }
    boolean isUnapplied =
        plan.phase() == Plan.Phase.SWITCHED && log.lastStage().child() == child.value();
    if (isUnapplied || lags(parent, generation)) {
      part(parent)
          .become(
              range(parent).union(range(child)),
              isUnapplied ? generation : plan.sourceGeneration());
      part(parent).undone.add(plan.title());
      parts.remove(child);
    }
  }

  private void undoMerge(Plan plan) {
    PartitionId survivor = plan.target().orElseThrow();
    boolean onlySource = !logs.containsKey(survivor) && logs.containsKey(plan.source());
    if (!isIn(survivor, plan.targetGeneration())
        || !(onlySource || lags(survivor, plan.targetGeneration()))) {
      return;
    }
    PositionRange whole = range(survivor);
    PositionRange absorbed = plan.range().orElseThrow();
    part(survivor)
        .become(
            whole.first() == absorbed.first()
                ? new PositionRange(absorbed.last() + 1, whole.last())
                : new PositionRange(whole.first(), absorbed.first() - 1),
            generationBefore(plan, survivor));
    parts.put(plan.source(), new Part(plan.range(), plan.sourceGeneration()));
    leaveOpen(plan);
    part(survivor).undone.add(plan.title());
    part(plan.source()).undone.add(plan.title());
  }

  /**
   * Finds the generation in which a survivor began a merge. Without an earlier plan in the map, the
   * highest one that it can have had counts, unless no plan was forgotten.
   */
  private long generationBefore(Plan merge, PartitionId survivor) {
    for (Plan earlier : plans.subList(plans.indexOf(merge) + 1, plans.size())) {
      boolean isDone = earlier.phase() == Plan.Phase.DONE;
      if (earlier.source().equals(survivor)) {
        return isDone ? earlier.fencedGeneration() : earlier.reopenedGeneration();
      } else if (isDone && earlier.target().equals(Optional.of(survivor))) {
        return earlier.targetGeneration();
      }
    }
    SurvivingLog log = logs.get(survivor);
    return log != null && RecoveredMap.hasAllPlans(map)
        ? log.lastStage().generation()
        : merge.targetGeneration() - 1;
  }

  /** Follows the splits that a log has and the map has not. */
  private void followSplits(PartitionId id) {
    SurvivingLog log = logs.get(id);
    if (log == null || !fits(id)) {
      return;
    }
    Part part = part(id);
    for (Stage stage : log.stages()) {
      PartitionId child = new PartitionId(stage.child());
      if (stage.child() == 0 || stage.generation() <= part.generation) {
        continue;
      }
      if (stage.equals(log.lastStage()) && !logs.containsKey(child)) {
        part.undone.add("the split of " + child);
      } else {
        PositionRange whole = range(id);
        parts.put(
            child,
            new Part(
                Optional.of(new PositionRange(stage.boundary(), whole.last())),
                stage.generation()));
        part.become(new PositionRange(whole.first(), stage.boundary() - 1), stage.generation());
      }
    }
  }

  private boolean isIn(PartitionId id, long generation) {
    return parts.containsKey(id) && part(id).generation == generation;
  }

  private boolean lags(PartitionId id, long generation) {
    SurvivingLog log = logs.get(id);
    return isIn(id, generation) && log != null && log.lastStage().generation() < generation;
  }

  private Part part(PartitionId id) {
    return Objects.requireNonNull(parts.get(id));
  }

  private PositionRange range(PartitionId id) {
    return part(id).range.orElseThrow();
  }

  /** Lists the partitions that go on. */
  Set<PartitionId> partitions() {
    return parts.keySet();
  }

  /** Tells whether a partition's log holds its range. One without a range takes any log. */
  boolean fits(PartitionId id) {
    SurvivingLog log = logs.get(id);
    Part part = parts.get(id);
    return log == null
        || part == null
        || part.range.isEmpty()
        || log.stages().stream().anyMatch(part::knows);
  }

  /** Names the splits and merges of a partition that are undone. */
  List<String> undone(PartitionId id) {
    return parts.containsKey(id) ? part(id).undone : List.of();
  }

  /** Tells how a partition begins. After a step back, the generation of its keys still grows. */
  RecoveredMap.Founding founding(PartitionId id, NodeId node) {
    Part part = parts.getOrDefault(id, new Part(Optional.empty(), 1));
    SurvivingLog log = logs.get(id);
    MappedPartition mapped = map.partition(id);
    long generation = log == null ? part.generation : log.lastStage().generation();
    boolean goesOn =
        fits(id)
            && part.undone.isEmpty()
            && (log == null || !log.lastStage().sealed())
            && (mapped == null || generation >= mapped.generation());
    return new RecoveredMap.Founding(node, part.range, goesOn ? generation : unusedGeneration);
  }
}

package org.raftactors.cluster.internal.map.system;

import java.util.Objects;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.Plan.Kind;
import org.raftactors.cluster.internal.map.system.Plan.Phase;
import org.raftactors.cluster.internal.map.system.SystemAnswer.Reason;
import org.raftactors.cluster.internal.map.system.SystemCommand.PlanMerge;
import org.raftactors.cluster.internal.map.system.SystemCommand.PlanRemoval;
import org.raftactors.cluster.internal.map.system.SystemCommand.PlanSplit;

/** Decides on commands that open a {@link Plan}. No range changes by them. */
final class PlanRules {

  /** Most characters of a reason that the map keeps. */
  static final int LONGEST_REASON = 500;

  private PlanRules() {}

  static Decision split(ClusterMap map, PlanSplit command) {
    return refusal(map, command.partition())
        .orElseGet(() -> split(map, known(map, command.partition()), command));
  }

  private static Decision split(ClusterMap map, MappedPartition parent, PlanSplit command) {
    if (parent.range().isEmpty()) {
      return withoutRange(map, parent);
    }
    PositionRange range = parent.range().get();
    if (!range.contains(command.boundary()) || command.boundary() == range.first()) {
      return Decision.refused(
          map,
          Reason.INVALID,
          "%s holds %s and cannot be split at %016x: both parts need one position at least"
              .formatted(parent.id(), range, command.boundary()));
    } else if (map.partitions().all().size() + map.plans().size()
        >= PartitionRules.MOST_PARTITIONS) {
      return Decision.refused(
          map,
          Reason.TOO_MANY,
          "there would be more than %s partitions: merge some first"
              .formatted(PartitionRules.MOST_PARTITIONS));
    }
    Handover handover =
        new Handover(
            new PartitionId(map.lastPartition() + 1),
            new PositionRange(command.boundary(), range.last()),
            parent.generation() + 1);
    return open(map, Kind.SPLIT, parent, Optional.of(handover), command.reason());
  }

  /** The lower id survives, so that partition 1 always exists: nodes form their cluster by it. */
  static Decision merge(ClusterMap map, PlanMerge command) {
    boolean ascending = command.one().compareTo(command.other()) < 0;
    PartitionId survivor = ascending ? command.one() : command.other();
    PartitionId source = ascending ? command.other() : command.one();
    return refusal(map, survivor, source)
        .orElseGet(() -> merge(map, known(map, source), known(map, survivor), command.reason()));
  }

  private static Decision merge(
      ClusterMap map, MappedPartition source, MappedPartition survivor, String reason) {
    if (source.range().isEmpty() || survivor.range().isEmpty()) {
      return withoutRange(map, source.range().isEmpty() ? source : survivor);
    } else if (!source.range().get().adjoins(survivor.range().get())) {
      return Decision.refused(
          map,
          Reason.INVALID,
          "%s holds %s and %s holds %s: only neighbours can be merged"
              .formatted(survivor.id(), survivor.range().get(), source.id(), source.range().get()));
    }
    // The survivor passes the generation of the seal, so that the generation of each key grows.
    long generation = Math.max(survivor.generation(), source.generation() + 1) + 1;
    Handover handover = new Handover(survivor.id(), source.range().get(), generation);
    return open(map, Kind.MERGE, source, Optional.of(handover), reason);
  }

  static Decision remove(ClusterMap map, PlanRemoval command) {
    return refusal(map, command.partition())
        .orElseGet(() -> remove(map, known(map, command.partition()), command.reason()));
  }

  private static Decision remove(ClusterMap map, MappedPartition partition, String reason) {
    if (partition.part().isPresent()) {
      return Decision.refused(
          map, Reason.INVALID, partition.id() + " can only be removed with its whole application");
    }
    return partition.range().isPresent()
        ? PartitionRules.holdsKeys(map, partition.id())
        : open(map, Kind.REMOVAL, partition, Optional.empty(), reason);
  }

  private record Handover(PartitionId target, PositionRange range, long generation) {}

  private static Decision open(
      ClusterMap map, Kind kind, MappedPartition source, Optional<Handover> to, String reason) {
    Plan plan =
        new Plan(
            map.lastPlan() + 1,
            kind,
            Phase.PLANNED,
            source.id(),
            to.map(Handover::target),
            to.map(Handover::range),
            source.generation(),
            to.map(Handover::generation).orElse(0L),
            Optional.empty(),
            SettingRules.shortened(reason, LONGEST_REASON),
            Optional.empty());
    return Decision.done(map.with(plan, map.partitions()), plan.id());
  }

  /** Finds a reason why partitions can have no plan of any kind now. */
  private static Optional<Decision> refusal(ClusterMap map, PartitionId... partitions) {
    if (map.level() < OldLevels.RESHAPING) {
      return Optional.of(levelTooLow(map));
    }
    for (PartitionId id : partitions) {
      MappedPartition partition = map.partitions().get(id);
      if (partition == null) {
        return Optional.of(PartitionRules.unknown(map, id));
      } else if (partition.isBusy()) {
        return Optional.of(PartitionRules.busy(map, partition));
      }
    }
    return Optional.empty();
  }

  static Decision levelTooLow(ClusterMap map) {
    return Decision.refused(
        map,
        Reason.LEVEL_TOO_LOW,
        "this needs formats of level %s, and the cluster writes level %s: raise it first"
            .formatted(OldLevels.RESHAPING, map.level()));
  }

  private static Decision withoutRange(ClusterMap map, MappedPartition partition) {
    return Decision.refused(
        map,
        Reason.INVALID,
        partition.id() + " goes by its name: only a range of keys can be split or merged");
  }

  /** Returns a partition that the map is known to have. */
  static MappedPartition known(ClusterMap map, PartitionId id) {
    return Objects.requireNonNull(map.partitions().get(id));
  }
}

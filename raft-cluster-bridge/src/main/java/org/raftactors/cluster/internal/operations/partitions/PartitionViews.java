package org.raftactors.cluster.internal.operations.partitions;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedApplication;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.map.system.PositionRange;
import org.raftactors.internal.support.util.KeySpace;

/**
 * Shows the partitions of a map to applications. The source of a merge ends when its range is gone.
 * Pure.
 */
public final class PartitionViews {

  private static final Comparator<MappedPartition> ORDER =
      Comparator.comparing((MappedPartition each) -> each.range().isEmpty())
          .thenComparing(
              each -> each.range().map(PositionRange::first).orElse(0L), Long::compareUnsigned);

  private PartitionViews() {}

  /** Lists the ranges by position, then the named partitions by id. */
  public static List<ClusterPartition> all(ClusterMap map) {
    return map.partitions().all().stream()
        .filter(each -> !each.isRetired())
        .sorted(ORDER)
        .map(each -> of(map, each))
        .toList();
  }

  /** Lists the partitions of a named application by index. */
  public static List<ClusterPartition> all(ClusterMap map, String application) {
    MappedApplication found = map.partitions().applications().get(application);
    return found == null
        ? List.of()
        : found.partitions().stream().map(each -> of(map, each)).toList();
  }

  /** Finds the partition of a named application that holds a key. */
  public static Optional<ClusterPartition> ownerOf(ClusterMap map, String application, String key) {
    return Optional.ofNullable(map.partitions().applications().get(application))
        .flatMap(found -> found.ownerOf(key))
        .map(owner -> of(map, owner));
  }

  /** Finds a partition of the application. */
  public static Optional<MappedPartition> find(ClusterMap map, PartitionId id) {
    return Optional.ofNullable(map.partitions().get(id)).filter(each -> !each.isRetired());
  }

  /** Finds a partition by its name. */
  public static Optional<MappedPartition> find(ClusterMap map, String name) {
    return map.partitions().named(name);
  }

  /** Describes one partition of a map. */
  public static ClusterPartition of(ClusterMap map, MappedPartition partition) {
    KeySpace keys = new KeySpace(map.initialPartitions());
    return new ClusterPartition(
        partition.id(),
        partition.range().map(range -> new KeyRange(keys, range.first(), range.last())),
        partition.name(),
        partition.generation(),
        map.factorOf(partition),
        partition.replicas().stream()
            .map(
                each ->
                    new ClusterPartition.Replica(
                        each.node(), ClusterPartition.Role.valueOf(each.role().name())))
            .toList(),
        PlanViews.openOf(partition));
  }

  /** Says why the application has no partition of an id. */
  public static String absence(ClusterMap map, PartitionId id) {
    if (id.equals(ClusterMap.SYSTEM)) {
      return "p0 is the system partition, which looks after itself: name one of the application";
    }
    String fate =
        PlanViews.known(map)
            .filter(plan -> plan.kind() != Plan.Kind.SPLIT && plan.source().equals(id))
            .filter(plan -> plan.phase() != Plan.Phase.DROPPED)
            .map(
                plan ->
                    plan.target().map(to -> "it was merged into " + to).orElse("it was removed"))
            .findFirst()
            .orElse(
                id.value() > map.lastPartition()
                    ? "the highest is p" + highest(map)
                    : "list the partitions for the present ones");
    return "there is no partition " + id + ": " + fate;
  }

  private static long highest(ClusterMap map) {
    return map.partitions().all().stream().mapToLong(each -> each.id().value()).max().orElse(0);
  }

  /** The partitions that have come, gone or got another generation from one map to another. */
  public static List<PartitionId> reshaped(ClusterMap old, ClusterMap map) {
    return Stream.concat(old.partitions().all().stream(), map.partitions().all().stream())
        .map(MappedPartition::id)
        .filter(id -> generation(old, id) != generation(map, id))
        .distinct()
        .toList();
  }

  private static long generation(ClusterMap map, PartitionId id) {
    return find(map, id).map(MappedPartition::generation).orElse(0L);
  }
}

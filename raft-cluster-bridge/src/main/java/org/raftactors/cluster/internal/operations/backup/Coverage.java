package org.raftactors.cluster.internal.operations.backup;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.internal.commands.backup.BackupLayout;
import org.raftactors.internal.core.membership.Fence;

/**
 * The partitions that a backup has so far, and the one that it needs next. Ranges are taken in the
 * order of their positions, each beginning where the last one ends. If a merge has removed that
 * boundary, the last ones are given up and their keys are taken again. No I/O.
 */
final class Coverage {

  private final Deque<MappedPartition> ranges = new ArrayDeque<>();
  private final Set<PartitionId> ids = new HashSet<>();
  private final List<MappedPartition> named = new ArrayList<>();
  private final Deque<PartitionId> missingNames = new ArrayDeque<>();

  /** Begins with a map that has each partition that was created before the backup began. */
  Coverage(ClusterMap map) {
    map.partitions().all().stream()
        .filter(each -> each.name().isPresent())
        .forEach(each -> missingNames.add(each.id()));
  }

  /** Returns the partition to take next by a map of any age; empty if the backup is whole. */
  Optional<MappedPartition> next(ClusterMap map) {
    while (ranges.isEmpty() || end() != 0) {
      MappedPartition owner = map.partitions().at(end());
      if (owner.range().orElseThrow().first() == end() && !ids.contains(owner.id())) {
        return Optional.of(owner);
      }
      ids.remove(ranges.removeLast().id());
    }
    while (!missingNames.isEmpty() && map.partition(missingNames.getFirst()) == null) {
      missingNames.removeFirst();
    }
    return Optional.ofNullable(missingNames.peekFirst()).map(map::partition);
  }

  /** Returns the position behind the last range, which is 0 again behind the key space. */
  private long end() {
    return ranges.isEmpty() ? 0 : ranges.getLast().range().orElseThrow().last() + 1;
  }

  /**
   * Takes an up-to-date snapshot of the partition that {@link #next} gave.
   *
   * @param fence at the snapshot's position
   * @return false if the map was behind, so that the snapshot holds other keys; or if it is sealed,
   *     so that another partition may have later writes of them
   */
  boolean accept(MappedPartition partition, Fence fence) {
    if (fence.sealed() || fence.generation() != partition.generation()) {
      return false;
    } else if (partition.range().isPresent()) {
      ranges.add(partition);
      ids.add(partition.id());
    } else {
      named.add(partition);
      missingNames.removeFirst();
    }
    return true;
  }

  /** Returns the number of partitions that count. */
  int size() {
    return ranges.size() + named.size();
  }

  /** Returns the partitions that count and belong to named applications. */
  List<PartitionId> ofApplications() {
    return named.stream().filter(each -> each.part().isPresent()).map(MappedPartition::id).toList();
  }

  /** Returns the layout of the whole backup, given the last map that was used. */
  BackupLayout layout(ClusterMap map) {
    return new BackupLayout(
        map.initialPartitions(),
        map.lastPartition(),
        Stream.concat(ranges.stream(), named.stream()).map(NodeBackup::member).toList());
  }
}

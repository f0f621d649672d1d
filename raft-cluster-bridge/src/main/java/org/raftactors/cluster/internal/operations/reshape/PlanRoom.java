package org.raftactors.cluster.internal.operations.reshape;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.cluster.internal.support.storage.StagedCopy;
import org.raftactors.cluster.internal.support.storage.StagedFiles;
import org.raftactors.internal.commands.snapshot.SnapshotDisk;
import org.raftactors.internal.support.monitoring.StateSize;
import org.raftactors.snapshot.SnapshotStore;

/**
 * Checks that this node has room for the snapshots that a split or merge still has to write here.
 * Those snapshots are written after the step that cannot be undone, so a node without room refuses
 * the plan before that step. Nothing is durable. Any thread that may block can use it.
 */
final class PlanRoom {

  private final SnapshotDisk disk;
  private final StagedFiles staged;
  private final Function<PartitionId, Optional<StateSize>> sizes;

  /** Bytes that the accepted open plans still need, by plan. A new plan cannot count on them. */
  private final Map<Long, Long> promised = new HashMap<>();

  PlanRoom(
      SnapshotDisk disk, StagedFiles staged, Function<PartitionId, Optional<StateSize>> sizes) {
    this.disk = disk;
    this.staged = staged;
    this.sizes = sizes;
  }

  /**
   * Describes the lack of room for a plan; empty if there is enough.
   *
   * @param map of this node, which may not have the plan yet
   * @param here the replicas of the plan's partitions on this node
   */
  Optional<String> shortage(
      ClusterMap map, PlanMessage.Inquiry inquiry, List<PartitionStatus> here) {
    try {
      Optional<Long> needed = needed(map, inquiry, here);
      long room = needed.isPresent() ? disk.room() : Long.MAX_VALUE;
      long left = reserve(map, inquiry.plan(), needed.orElse(0L), room);
      return needed
          .filter(bytes -> bytes >= left)
          .map(
              bytes ->
                  "there is no room for the snapshots of the plan in %s: they need up to %d bytes, and %d are left beyond raft-actors.partition.snapshot-min-free-disk = %d and other plans. Free disk space there"
                      .formatted(
                          disk.settings().directory(), bytes, left, disk.settings().minFreeDisk()));
    } catch (IOException e) {
      return Optional.of(
          "the room for the snapshots of the plan is unknown: " + NodeDirectory.describe(e));
    }
  }

  /** Returns the room that is left for a plan, and promises it the bytes if they fit. */
  private synchronized long reserve(ClusterMap map, long plan, long bytes, long room) {
    promised.keySet().removeIf(id -> id <= map.lastPlan() && map.plan(id).isEmpty());
    // Once accepted, a plan is not refused for the sake of a later plan.
    long others =
        promised.containsKey(plan) ? 0 : promised.values().stream().mapToLong(each -> each).sum();
    long left = Math.max(0, room - others);
    if (bytes < left) {
      promised.put(plan, bytes);
    }
    return left;
  }

  /** An upper bound of the bytes that are still to be written; empty if no snapshot is. */
  private Optional<Long> needed(
      ClusterMap map, PlanMessage.Inquiry inquiry, List<PartitionStatus> here) throws IOException {
    Optional<Plan> plan = map.plan(inquiry.plan());
    List<PartitionId> partitions = inquiry.partitions();
    MappedPartition mapped = map.partition(partitions.get(0));
    if ((mapped != null && mapped.name().isPresent())
        || plan.filter(open -> open.phase() == Plan.Phase.ABANDONED).isPresent()) {
      return Optional.empty();
    }
    Optional<PartitionStatus> source = find(here, partitions.get(0));
    Optional<PartitionStatus> target =
        partitions.stream().skip(1).findFirst().flatMap(id -> find(here, id));
    long sourceBytes = source.isPresent() ? bytes(inquiry, source.get()) : 0;
    if (plan.map(open -> open.kind() == Plan.Kind.SPLIT).orElse(partitions.size() == 1)) {
      return source.filter(parent -> target.isEmpty()).map(parent -> sourceBytes);
    }
    // After the seal, the source's snapshot and its copy may be on the disk in part or as a whole.
    Optional<Long> sealing = source.filter(each -> !each.sealed()).map(each -> sourceBytes);
    long merged = plan.map(Plan::targetGeneration).orElse(Long.MAX_VALUE);
    if (target.isEmpty() || target.get().snapshotGeneration() >= merged) {
      return sealing;
    }
    return Optional.of(
        2 * sealing.orElse(0L)
            + stagedBytes(inquiry.plan()).orElse(sourceBytes)
            + bytes(inquiry, target.get()));
  }

  private static Optional<PartitionStatus> find(List<PartitionStatus> here, PartitionId id) {
    return here.stream().filter(each -> each.partition().equals(id)).findFirst();
  }

  /** A replica does not know its size between a split or merge and its next snapshot. */
  private long bytes(PlanMessage.Inquiry inquiry, PartitionStatus replica) throws IOException {
    Optional<StateSize> size = sizes.apply(replica.partition());
    return size.isPresent()
        ? size.get().totalBytes()
        : disk.largest(
            ReplicaSpec.ofChild(inquiry.clusterId(), replica.partition(), replica.replica()));
  }

  private Optional<Long> stagedBytes(long plan) throws IOException {
    for (StagedCopy copy : staged.copies()) {
      if (copy.plan() == plan) {
        try (SnapshotStore.Content content = staged.openCopy(copy)) {
          return Optional.of(content.size());
        }
      }
    }
    return Optional.empty();
  }
}

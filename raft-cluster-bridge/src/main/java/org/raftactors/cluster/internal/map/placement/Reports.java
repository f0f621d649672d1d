package org.raftactors.cluster.internal.map.placement;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.NodeReport.Figures;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.internal.support.monitoring.SnapshotEffort;
import org.raftactors.internal.support.monitoring.StateSize;

/** The answers to one poll of the nodes. Immutable. */
public final class Reports {

  /** Stands for a poll that nobody has answered. */
  public static final Reports NONE = new Reports(List.of(), false);

  private final Map<NodeId, NodeReport> nodes = new HashMap<>();
  private final Map<PartitionId, List<Figures>> partitions = new TreeMap<>();
  private final boolean complete;

  /**
   * Joins reports.
   *
   * @param ofAll true if every node that is heard has answered
   */
  public Reports(List<NodeReport> reports, boolean ofAll) {
    for (NodeReport report : reports) {
      nodes.put(report.node(), report);
      report
          .partitions()
          .forEach(
              each ->
                  partitions.computeIfAbsent(each.partition(), id -> new ArrayList<>()).add(each));
    }
    this.complete = ofAll && reports.stream().allMatch(NodeReport::measured);
  }

  /** The report of a node. */
  public Optional<NodeReport> of(NodeId node) {
    return Optional.ofNullable(nodes.get(node));
  }

  /** Load and size of a partition that was asked for. */
  public Usage usage(MappedPartition partition) {
    return new Usage(
        complete && partition.range().isPresent()
            ? Optional.of(Math.round(requests(partition.id())))
            : Optional.empty(),
        size(partition.id()).map(StateSize::totalBytes));
  }

  /** The size of a partition, or else an upper bound of it as far as one is known. */
  public long mostBytes(MappedPartition partition) {
    return size(partition.id())
        .map(StateSize::totalBytes)
        .orElseGet(
            () ->
                partition.replicas().stream()
                    .flatMap(each -> of(each.node()).stream())
                    .mapToLong(NodeReport::otherBytes)
                    .max()
                    .orElse(0));
  }

  /** The disk space that a partition's state machine takes, or else an upper bound of it. */
  public long mostStoredBytes(MappedPartition partition) {
    if (size(partition.id()).isPresent()) {
      return storedBytes(partition.id());
    }
    return partition.replicas().stream()
        .flatMap(each -> of(each.node()).stream())
        .mapToLong(NodeReport::otherStoredBytes)
        .reduce(storedBytes(partition.id()), Math::max);
  }

  /** The disk space that a partition's state machine takes, or 0 if no leader has told it. */
  long storedBytes(PartitionId partition) {
    return figures(partition).stream().mapToLong(Figures::storedBytes).max().orElse(0);
  }

  /** The work of a node's replica on snapshots, if the node has told it. */
  public Optional<SnapshotEffort.Sample> effort(PartitionId partition, NodeId node) {
    return of(node).stream()
        .flatMap(report -> report.partitions().stream())
        .filter(each -> each.partition().equals(partition))
        .flatMap(each -> each.effort().stream())
        .findFirst();
  }

  /** Tells whether the requests of all clients were counted. */
  boolean isComplete() {
    return complete;
  }

  /** The partitions that any node has named, by id. */
  Set<PartitionId> partitions() {
    return partitions.keySet();
  }

  List<Figures> figures(PartitionId partition) {
    return partitions.getOrDefault(partition, List.of());
  }

  /** Requests per second; a lower bound unless the partition was asked for. */
  double requests(PartitionId partition) {
    return figures(partition).stream().mapToDouble(Figures::requests).sum();
  }

  Optional<StateSize> size(PartitionId partition) {
    return figures(partition).stream().flatMap(each -> each.size().stream()).findFirst();
  }
}

package org.raftactors.cluster.internal.operations.balance;

import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.runtime.explain.CallFacts;
import org.raftactors.cluster.internal.support.disk.DiskWatch.DiskSample;

/**
 * The leaders on one node. Load is counted in log entries per second.
 *
 * @param node the sender
 * @param number names the report: its node refuses transfers that were planned from an older one
 * @param count partitions that it leads, also sleeping ones, without the system partition
 * @param load of all of them
 * @param measured false while the load of a partition that it has taken over is unknown
 * @param movable a selection of those that may move now; empty unless it was asked for
 * @param traits empty from release 0.2.0
 */
public record LeaderReport(
    NodeId node,
    long number,
    int count,
    long load,
    boolean measured,
    List<Movable> movable,
    Optional<Traits> traits) {

  /**
   * What decides whether the node should lead at all.
   *
   * @param preferredZone the zone that the node's settings name, which may be empty
   * @param slow true while the node counts its disk as slow
   * @param disk its latest measurement; empty if it has hardly written of late
   * @param calls the kinds of calls that the node knows; empty up to release 0.7.0
   */
  public record Traits(
      String preferredZone,
      boolean slow,
      Optional<DiskSample> disk,
      Optional<List<CallFacts.Kind>> calls) {}

  LeaderReport with(Traits own) {
    return new LeaderReport(node, number, count, load, measured, movable, Optional.of(own));
  }

  /**
   * A leadership that may move.
   *
   * @param targets the nodes of the voters that keep up
   */
  public record Movable(PartitionId partition, long load, List<NodeId> targets) {}
}

package org.raftactors.cluster.balance;

import java.util.List;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;

/**
 * The leaders on one node. Load is counted in log entries per second.
 *
 * @param node the sender
 * @param number names the report: its node refuses transfers that were planned from an older one
 * @param count partitions that it leads, also sleeping ones, without the system partition
 * @param load of all of them
 * @param measured false while the load of a partition that it has taken over is unknown
 * @param movable a selection of those that may move now; empty unless it was asked for
 */
public record LeaderReport(
    NodeId node, long number, int count, long load, boolean measured, List<Movable> movable) {

  /**
   * A leadership that may move.
   *
   * @param targets the nodes of the voters that keep up
   */
  public record Movable(PartitionId partition, long load, List<NodeId> targets) {}
}

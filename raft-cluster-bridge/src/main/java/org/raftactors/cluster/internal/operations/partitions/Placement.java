package org.raftactors.cluster.internal.operations.partitions;

import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionPlan;

/**
 * The work that remains until replicas are spread evenly, as one node sees it.
 *
 * @param balancing false if moves for balance are switched off
 * @param plans the open ones, by id
 * @param steps the moves that would follow with balancing on and nothing held, in order
 * @param more true if these are only the first ones
 * @param waits work that cannot begin
 */
public record Placement(
    boolean balancing,
    List<PartitionPlan> plans,
    List<Step> steps,
    boolean more,
    List<Wait> waits) {

  /**
   * A move that has not begun.
   *
   * @param partition the one that it concerns
   * @param from the node that gives a replica up
   * @param to the node that gets one
   * @param reason for people
   */
  public record Step(
      PartitionId partition, Optional<NodeId> from, Optional<NodeId> to, String reason) {}

  /**
   * An obstacle.
   *
   * @param partition the one that it concerns
   * @param text the wanted change, and the cause of the wait
   * @param passing true if it waits for other moves or for a node; false if it needs an operator
   */
  public record Wait(PartitionId partition, String text, boolean passing) {}
}

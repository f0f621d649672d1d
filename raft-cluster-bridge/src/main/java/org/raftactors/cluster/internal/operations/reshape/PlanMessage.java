package org.raftactors.cluster.internal.operations.reshape;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.internal.map.bootstrap.NodeMessage;
import org.raftactors.cluster.internal.map.system.SealedState;

/** Messages about open plans, between the {@link ReshapeController} and each {@link PlanAgent}. */
public interface PlanMessage extends NodeMessage {

  /**
   * Asks a node how far it is.
   *
   * @param clusterId of the sender
   * @param plan id of the plan, which the node's map may lack
   * @param partitions of the plan
   * @param replyTo gets the answer
   */
  record Inquiry(
      String clusterId, long plan, List<PartitionId> partitions, ActorRef<Progress> replyTo)
      implements PlanMessage, PlanAgent.Event {}

  /**
   * The answer to an {@link Inquiry}.
   *
   * @param replicas those on the node that have answered
   * @param held the node's copy of the source, once the survivor has restored it
   * @param problem reason why it has none yet, or its lack of room for the plan's snapshots
   * @param refused true if that problem lasts
   */
  record Progress(
      List<PartitionStatus> replicas,
      Optional<SealedState> held,
      Optional<String> problem,
      boolean refused)
      implements PlanMessage {}
}

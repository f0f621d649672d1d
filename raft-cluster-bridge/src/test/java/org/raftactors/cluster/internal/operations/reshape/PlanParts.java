package org.raftactors.cluster.internal.operations.reshape;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.map.system.PlanStep;
import org.raftactors.cluster.internal.map.system.SealedState;

/** The controller's notes on one plan, opened to the simulation of a cluster. */
public final class PlanParts {
  private final PlanAttempt attempt;

  public PlanParts(long now) {
    attempt = new PlanAttempt(now, Duration.ZERO);
  }

  public void heard(NodeId node, List<PartitionStatus> replicas, Optional<SealedState> held) {
    attempt.heard(node, new PlanMessage.Progress(replicas, held, Optional.empty(), false));
  }

  public PlanStep next(ClusterMap map, Plan plan, Duration giveUpAfter, long now) {
    return attempt.next(map, plan, giveUpAfter, now);
  }
}

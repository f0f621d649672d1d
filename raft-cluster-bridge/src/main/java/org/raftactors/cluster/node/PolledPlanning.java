package org.raftactors.cluster.node;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.raftactors.PartitionId;
import org.raftactors.cluster.placement.Reports;
import org.raftactors.cluster.settings.NodeSettings;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.Intent;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.cluster.system.Move;

/** Plans with reports, and polls for them only while the planner has work. Part of one actor. */
final class PolledPlanning implements MoveController.Planning {
  private final NodePlacement placement;
  private final ReportPolls polls;
  private final NextChange wanted;
  private CompletableFuture<Reports> poll = CompletableFuture.completedFuture(Reports.NONE);

  PolledPlanning(NodeSettings settings, ReportPolls polls) {
    this.placement = polls.state().placement();
    this.polls = polls;
    this.wanted = new NextChange(polls.state().presence(), settings.repairAfter());
  }

  /** Every node polls: one that joins is ready when no more replicas can come. */
  @Override
  public boolean hasWork(ClusterMap map) {
    boolean hasWork = wanted.of(map, Reports.NONE).isPresent();
    if (hasWork && poll.isDone() && placement.needsReports()) {
      poll = polls.refresh().toCompletableFuture();
    }
    return hasWork;
  }

  @Override
  public Optional<Intent.Step> step(ClusterMap map) {
    return placement.step(map);
  }

  @Override
  public boolean isLost(PartitionId partition, MappedReplica replica) {
    return placement.sight().isLost(partition, replica);
  }

  @Override
  public void waits(Move move, String reason) {
    placement.planWaits(move.id(), reason);
  }
}

package org.raftactors.cluster.internal.operations.moves;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.internal.map.placement.Intent;
import org.raftactors.cluster.internal.map.placement.MoveStep;
import org.raftactors.cluster.internal.map.placement.PlanWait;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.placement.Reports;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.Move;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Plans with reports, and polls for them only while the planner has work or a move is open. Part of
 * one actor.
 */
final class PolledPlanning implements MoveController.Planning {
  private final NodePlacement placement;
  private final ReportPolls polls;
  private final NextChange wanted;
  private CompletableFuture<Reports> poll = CompletableFuture.completedFuture(Reports.NONE);

  PolledPlanning(NodeSettings settings, ReportPolls polls) {
    this.placement = polls.placement();
    this.polls = polls;
    this.wanted =
        new NextChange(
            polls.state().presence(),
            settings.repairAfter(),
            /* letsNodesGo= */ true,
            ProcessEnvironment.of(polls.system()));
  }

  /** Every node polls: one that joins is ready when no more replicas can come. */
  @Override
  public boolean hasWork(ClusterMap map) {
    boolean hasWork = wanted.of(map, Reports.NONE).isPresent();
    if (hasWork) {
      pollIfDue();
    }
    return hasWork;
  }

  private void pollIfDue() {
    if (poll.isDone() && placement.needsReports()) {
      poll = polls.refresh().toCompletableFuture();
    }
  }

  @Override
  public Optional<Intent.Step> step(ClusterMap map) {
    return placement.step(map);
  }

  /** The disk of a move's target may fill up on the way. */
  @Override
  public Planner.Sight sight() {
    pollIfDue();
    return placement.sight();
  }

  @Override
  public void seen(MappedPartition partition, PartitionStatus status) {
    if (status.role() == Role.LEADER) {
      long now = ProcessEnvironment.of(polls.system()).nanoTime();
      placement.moves().leaderSeen(partition, status, now);
      List<MappedPartition> idle = placement.moves().toPoll(polls.state().map(), now);
      if (!idle.isEmpty()) {
        var unused = polls.efforts(idle).thenAccept(placement.moves()::effortsSeen);
      }
    } else {
      placement.moves().receiverSeen(status);
    }
  }

  @Override
  public void trialSeen(PartitionStatus follower) {
    placement.moves().trialSeen(follower);
  }

  @Override
  public void waits(Move move, PlanWait reason) {
    placement.planWaits(move.id(), reason);
    if (reason.equals(MoveStep.Wait.FOR_REPORTS.cause()) && poll.isDone()) {
      poll = polls.refresh().toCompletableFuture();
    }
  }
}

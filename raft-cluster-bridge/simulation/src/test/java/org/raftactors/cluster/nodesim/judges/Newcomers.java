package org.raftactors.cluster.nodesim.judges;

import java.util.List;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.DiskLogs;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Site;

/** The machines that get a voter by an open move, and do not vote in any log yet. */
public final class Newcomers {

  private Newcomers() {}

  /** Returns the newcomers of a partition that a serving machine lists. */
  public static List<Machine> of(Site site, Machine listing, ClusterPartition partition) {
    if (partition.plan().filter(plan -> plan.kind() == PartitionPlan.Kind.MOVE).isEmpty()) {
      return List.of();
    }
    DiskLogs.Partition logs = site.logs().of(listing.process().clusterId(), partition.id());
    List<String> wanted =
        partition.replicas().stream()
            .filter(replica -> replica.role() == ClusterPartition.Role.VOTER)
            .map(replica -> replica.node().value())
            .toList();
    return site.machines().stream()
        .filter(machine -> wanted.contains(machine.nodeId()))
        .filter(
            machine ->
                logs.configurations().stream()
                    .flatMap(each -> each.allVoters().stream())
                    .map(voter -> logs.logs().get(voter.value()))
                    .noneMatch(log -> log != null && !log.isDeleted() && log.machine() == machine))
        .toList();
  }

  /**
   * Judges a plan that has had its majorities for a whole calm, and has not ended. The cluster
   * gives up a move that makes no progress for {@code repair-after}. The default of that setting is
   * longer than a calm.
   */
  static void demandThatNoneIsDown(Site site, Machine at, PartitionPlan plan) {
    List<Machine> down =
        View.of(at).partition(plan.partition()).stream()
            .flatMap(partition -> of(site, at, partition).stream())
            .filter(
                machine ->
                    (machine.process() == null && !machine.isWanted()) || machine.device().hangs())
            .toList();
    if (!down.isEmpty() && site.shape().settings().containsKey("raft-actors.node.repair-after")) {
      site.world().fail("plans end", plan + " still waits for " + down + " after repair-after");
    }
  }
}

package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.List;
import org.raftactors.PartitionId;
import org.raftactors.Role;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.internal.client.StatusQuestion;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * The leaders that a plan depends on, as their own replicas report them. monitoring.md, "Network
 * faults": the leader of the system partition must reach the leaders of a plan's partitions, which
 * it may not if no voter reaches all nodes.
 */
record Leaders(Site site) {

  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /** Returns the leaders of a plan's partitions that are cut from the system partition's leader. */
  List<Machine> beyondACut(PartitionPlan plan) {
    return partitionsOf(plan).stream().flatMap(each -> beyondACut(each).stream()).toList();
  }

  private List<Machine> beyondACut(PartitionId partition) {
    List<Machine> all = site.serving();
    if (all.stream().noneMatch(one -> all.stream().anyMatch(other -> isCut(one, other)))) {
      return List.of();
    }
    List<Machine> controllers = of(Majorities.SYSTEM);
    return of(partition).stream()
        .filter(leader -> controllers.stream().anyMatch(each -> isCut(each, leader)))
        .toList();
  }

  private List<PartitionId> partitionsOf(PartitionPlan plan) {
    return View.newest(site).orElse(View.NONE).partitions().stream()
        .filter(each -> each.plan().filter(open -> open.id() == plan.id()).isPresent())
        .map(ClusterPartition::id)
        .toList();
  }

  List<Machine> of(PartitionId partition) {
    return site.serving().stream().filter(each -> leads(each, partition)).toList();
  }

  private boolean leads(Machine machine, PartitionId partition) {
    if (!site.serving().contains(machine)) {
      return false;
    }
    NodeProcess process = machine.process();
    NodeState.Replica replica = process.state().replicas().get(partition);
    return replica != null
        && Explanations.askNode(
                machine, node -> StatusQuestion.ask(replica.actor(), PATIENCE, process.system()))
            .filter(status -> status.role() == Role.LEADER)
            .isPresent();
  }

  private boolean isCut(Machine one, Machine other) {
    return new Majorities(site, View.NONE).isCut(one, other);
  }
}

package org.raftactors.cluster.nodesim.judges;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.Advice.Way;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.internal.support.monitoring.Monitor;

/**
 * Judges that a drained node gives its leaderships away in a calm. It must do so by itself if it
 * belongs to a working majority with another voter that may lead.
 */
record Drains(Site site, Predicate<Way> preferred) {

  /** Demands the end of each drain, and at least a finding about a drain that cannot end. */
  void demand(Consultation.Demand ofTheRest) {
    for (Machine machine : site.serving()) {
      if (led(machine).isEmpty()) {
        continue;
      }
      site.world().count("drain demanded");
      if (!Convergence.comesTrue(site.world(), () -> due(machine).isEmpty(), Progress.PATIENCE)) {
        Standstill.fail(
            site, "plans end", machine + " is drained, but still leads " + due(machine));
      }
      follow(machine, ofTheRest);
    }
  }

  private void follow(Machine machine, Consultation.Demand demand) {
    Supplier<Optional<Machine>> asked =
        () ->
            Optional.of(machine)
                .filter(any -> led(machine).stream().anyMatch(each -> canChange(machine, each)));
    Predicate<Finding> concerns =
        finding ->
            finding.code().equals("node-drained")
                && finding.node().equals(Optional.of(new NodeId(machine.nodeId())));
    var goal = new Consultation.Goal("the drain of " + machine, demand, asked, concerns);
    new Consultation(site, goal, preferred).follow();
  }

  /** The findings about a drain concern neither a leaving node nor the system partition. */
  private boolean canChange(Machine machine, MappedPartition partition) {
    return !partition.id().equals(Majorities.SYSTEM)
        && Troubles.mapOf(machine).named(machine.nodeId()).standing() == NodeStanding.UP
        && Plans.groupFor(site, List.of(Majorities.SYSTEM, partition.id())).contains(machine);
  }

  /** Returns the partitions that a machine leads although it knows that it is drained. */
  private List<MappedPartition> led(Machine machine) {
    if (!site.serving().contains(machine) || mayLead(Troubles.mapOf(machine), machine)) {
      return List.of();
    }
    ClusterMap map = Troubles.mapOf(machine);
    return Stream.concat(Stream.of(map.system()), map.partitions().all().stream())
        .filter(each -> !each.isRetired())
        .filter(each -> Monitor.get(machine.process().system()).leads(each.id()))
        .toList();
  }

  private static boolean mayLead(ClusterMap map, Machine machine) {
    MappedNode node = map.named(machine.nodeId());
    return node == null || node.mayLead();
  }

  private List<PartitionId> due(Machine machine) {
    return led(machine).stream()
        .filter(each -> !each.isBusy() && !hasANewerPlan(machine, each.id()))
        .filter(each -> hasASuccessor(machine, each))
        .map(MappedPartition::id)
        .toList();
  }

  /** A node whose own map lags chooses its successors from a map that another node has lent it. */
  private static boolean hasANewerPlan(Machine machine, PartitionId id) {
    MappedPartition newest = machine.process().state().routingMap().partition(id);
    return newest != null && newest.isBusy();
  }

  private boolean hasASuccessor(Machine leader, MappedPartition partition) {
    List<Machine> group = Plans.groupFor(site, List.of(partition.id()));
    Troubles troubles = new Troubles(site);
    return group.contains(leader)
        && partition.replicas().stream()
            .filter(each -> each.role() == ReplicaRole.VOTER)
            .flatMap(each -> troubles.machine(each.node().value()).stream())
            .filter(each -> group.contains(each) && troubles.isWell(each))
            .anyMatch(
                each ->
                    mayLead(Troubles.mapOf(leader), each) && mayLead(Troubles.mapOf(each), each));
  }
}

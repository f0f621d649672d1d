package org.raftactors.cluster.nodesim.judges;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.nodesim.machine.DiskLogs;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.core.membership.Configuration;

/**
 * Tells which machines can work together at one moment, and for which partitions they are a
 * majority. The voters come from the logs on the disks. Only the key ranges, the plans and the list
 * of nodes come from a node, namely from the node with the newest log of the system partition.
 */
final class Majorities {

  static final PartitionId SYSTEM = new PartitionId(0);

  /** What one node knows about its cluster. The nodes are those that have not left. */
  record View(String cluster, List<ClusterPartition> partitions, Set<String> nodes) {

    static View of(Machine machine) {
      RaftCluster cluster = machine.process().node().cluster();
      Set<String> nodes = new TreeSet<>(List.of(machine.nodeId()));
      cluster.silence().keySet().forEach(node -> nodes.add(node.value()));
      return new View(cluster.id().orElse(""), cluster.partitions().list(), nodes);
    }

    /** Returns the view of the serving node that knows most, if any node serves. */
    static Optional<View> newest(Site site) {
      return site.serving().stream()
          .max(Comparator.comparingLong(machine -> systemIndexOn(site, machine)))
          .map(View::of);
    }

    private static long systemIndexOn(Site site, Machine machine) {
      String cluster = machine.process().node().cluster().id().orElse("");
      return site.logs().of(cluster, SYSTEM).commitIndexOn(machine);
    }

    List<PartitionPlan> plans() {
      return partitions.stream().flatMap(each -> each.plan().stream()).distinct().toList();
    }
  }

  private final Site site;
  private final View view;

  /** All groups of healthy machines without faults between them, beginning with the largest. */
  private final List<List<Machine>> groups = new ArrayList<>(List.of(List.of()));

  Majorities(Site site, View view) {
    this.site = site;
    this.view = view;
    for (Machine machine : site.machines()) {
      for (List<Machine> group : List.copyOf(groups)) {
        if (isHealthy(machine) && group.stream().allMatch(other -> isSound(machine, other))) {
          groups.add(Stream.concat(group.stream(), Stream.of(machine)).toList());
        }
      }
    }
    groups.sort(Comparator.comparingInt(group -> -group.size()));
  }

  private boolean isHealthy(Machine machine) {
    return machine.isWanted()
        && view.nodes().contains(machine.nodeId())
        && (machine.process() == null || machine.process().process().isRunning())
        && !site.marks(machine).contains(Mark.BAD_DISK)
        && isSound(machine, machine);
  }

  private boolean isSound(Machine one, Machine other) {
    return site.network().isSound(one.name(), other.name());
  }

  DiskLogs.Partition logs(PartitionId partition) {
    return site.logs().of(view.cluster(), partition);
  }

  /** Returns a largest group that is a working majority of all these partitions, or no machines. */
  List<Machine> groupFor(List<PartitionId> partitions) {
    List<Machine> starting = site.machines().stream().filter(this::canStart).toList();
    return groups.stream()
        .filter(starting::containsAll)
        .filter(group -> partitions.stream().allMatch(each -> isMajority(group, each)))
        .findFirst()
        .orElse(List.of());
  }

  /** Returns the machines that hold a voter in any configuration that may be in force. */
  List<Machine> voters(PartitionId partition) {
    DiskLogs.Partition logs = logs(partition);
    return logs.configurations().stream()
        .flatMap(each -> logs.machinesOf(each.allVoters()).stream())
        .distinct()
        .toList();
  }

  /** Returns the partitions whose majorities a plan needs. */
  List<PartitionId> neededBy(PartitionPlan plan) {
    return switch (plan.kind()) {
      case REMOVAL ->
          plan.stage() == PartitionPlan.Stage.GIVING_UP
              ? List.of(SYSTEM, plan.partition())
              : List.of(SYSTEM);
      case MERGE -> List.of(SYSTEM, plan.partition(), plan.target().orElseThrow());
      case SPLIT, MOVE -> List.of(SYSTEM, plan.partition());
    };
  }

  private boolean isMajority(List<Machine> group, PartitionId partition) {
    DiskLogs.Partition logs = logs(partition);
    List<Configuration> configurations = logs.configurations();
    if (configurations.isEmpty()) { // No replica has written anything yet.
      return isMajority(group, listedVoters(partition));
    }
    return configurations.stream()
        .flatMap(each -> Stream.of(each.voters(), each.outgoing()))
        .filter(voters -> !voters.isEmpty())
        .allMatch(
            voters -> {
              List<Machine> present =
                  logs.machinesOf(voters).stream().filter(group::contains).toList();
              // disks.md, "After a power cut": a voter that doubts the end of its log waits for
              // all voters.
              return present.stream().anyMatch(each -> site.marks(each).contains(Mark.POWER_CUT))
                  ? present.size() == voters.size()
                  : 2 * present.size() > voters.size();
            });
  }

  private static boolean isMajority(List<Machine> group, Set<String> nodes) {
    return 2 * group.stream().filter(each -> nodes.contains(each.nodeId())).count() > nodes.size();
  }

  Set<String> listedVoters(PartitionId partition) {
    return view.partitions().stream()
        .filter(each -> each.id().equals(partition))
        .flatMap(each -> each.replicas().stream())
        .filter(replica -> replica.role() != ClusterPartition.Role.LEARNER)
        .map(replica -> replica.node().value())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * operating.md, "Later starts": after a start or a resumption, a node waits for a majority of all
   * nodes, or of the nodes that hold voters.
   */
  private boolean canStart(Machine machine) {
    Set<String> holders = new TreeSet<>();
    voters(SYSTEM).forEach(each -> holders.add(each.nodeId()));
    view.partitions().forEach(each -> holders.addAll(listedVoters(each.id())));
    return groups.stream()
        .filter(group -> group.contains(machine))
        .anyMatch(group -> isMajority(group, view.nodes()) || isMajority(group, holders));
  }
}

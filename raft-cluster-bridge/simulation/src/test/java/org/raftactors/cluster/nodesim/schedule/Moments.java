package org.raftactors.cluster.nodesim.schedule;

import java.util.List;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.nodesim.machine.DiskLogs;
import org.raftactors.cluster.nodesim.machine.Machine;

/** The longer conditions of the triggers. */
final class Moments {

  private Moments() {}

  static boolean knowsASystemMove(Site site, Machine machine) {
    return serves(machine) && machine.process().state().map().system().move().isPresent();
  }

  /** Tells whether a node lists a replica for itself whose log it has not begun. */
  static boolean lacksALog(Site site, Machine machine) {
    if (!serves(machine)) {
      return false;
    }
    RaftCluster cluster = machine.process().node().cluster();
    return machine.process().partitions().stream()
        .filter(each -> each.generation() > 1 && each.plan().isEmpty())
        .filter(
            each ->
                each.replicas().stream().anyMatch(r -> r.node().value().equals(machine.nodeId())))
        .map(each -> site.logs().of(cluster.id().orElse(""), each.id()))
        .anyMatch(each -> each.logs().values().stream().noneMatch(log -> log.machine() == machine));
  }

  /** Returns the partitions of a recovered cluster whose only committed voter is on a machine. */
  static List<DiskLogs.Partition> recoveredAloneOn(Site site, Machine machine) {
    String cluster = serves(machine) ? machine.process().node().cluster().id().orElse("") : "";
    if (!cluster.startsWith("recovered-")) {
      return List.of();
    }
    return site.logs().of(cluster).stream()
        .filter(each -> each.id().value() > 0 && !each.configurations().isEmpty())
        .filter(
            each -> each.machinesOf(each.configurations().get(0).voters()).equals(List.of(machine)))
        .toList();
  }

  /**
   * Tells whether another machine has received only a part of such a partition's log. If any other
   * survivor has an old log of the partition, the part must be shorter than that old log.
   */
  static boolean growsBackFrom(Site site, Machine machine) {
    for (DiskLogs.Partition partition : recoveredAloneOn(site, machine)) {
      long whole =
          site.machines().stream()
              .filter(each -> each != machine && !site.marks(each).contains(Site.Mark.JOINER))
              .mapToLong(each -> site.logs().longestLogOn(each, partition.id()))
              .max()
              .orElse(partition.commitIndexOn(machine));
      if (partition.logs().values().stream()
          .anyMatch(
              log -> log.machine() != machine && log.lastIndex() > 0 && log.lastIndex() < whole)) {
        return true;
      }
    }
    return false;
  }

  private static boolean serves(Machine machine) {
    return machine.isUp() && machine.process().isStarted();
  }
}

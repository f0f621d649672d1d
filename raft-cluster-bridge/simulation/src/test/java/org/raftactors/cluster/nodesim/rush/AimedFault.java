package org.raftactors.cluster.nodesim.rush;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.nodesim.faults.DiskFault;
import org.raftactors.cluster.nodesim.faults.MachineFault;
import org.raftactors.cluster.nodesim.faults.NetworkFault;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.faults.SnapshotFault;
import org.raftactors.cluster.nodesim.faults.SpaceFault;
import org.raftactors.cluster.nodesim.judges.Newcomers;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;

/** The ordinary faults, aimed at machines by their part in the cluster instead of by chance. */
enum AimedFault implements Action {
  KILL_OF_NEWCOMER(ProcessFault.KILL, AimedFault::newcomers),
  CUT_OF_NEWCOMER(NetworkFault.CUT, AimedFault::newcomers),
  LAGGING_DISK_OF_NEWCOMER(DiskFault.LAGGING_DISK, AimedFault::newcomers),
  FULL_DISK_OF_NEWCOMER(SpaceFault.FULL_DISK, AimedFault::newcomers),
  FAILING_SNAPSHOTS_OF_NEWCOMER(SnapshotFault.FAILING_SNAPSHOTS, AimedFault::newcomers),
  SLOW_MACHINES_OF_NEWCOMER(MachineFault.SLOW_MACHINES, AimedFault::newcomers),
  KILL_OF_SMALLEST(ProcessFault.KILL, AimedFault::holderOfTheFewestCopies),
  KILL_OF_MOST(ProcessFault.KILL, AimedFault::most),
  LAGGING_DISK_OF_MOST(DiskFault.LAGGING_DISK, AimedFault::most),
  FAILING_SNAPSHOTS_OF_MOST(SnapshotFault.FAILING_SNAPSHOTS, AimedFault::most),
  SLOW_MACHINES_OF_MOST(MachineFault.SLOW_MACHINES, AimedFault::most),
  FULL_SNAPSHOT_DISK_OF_MOST(SpaceFault.FULL_SNAPSHOT_DISK, AimedFault::most);

  @SuppressWarnings("ImmutableEnumChecker") // The actions are constants.
  private final Action fault;

  @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
  private final Function<Occasion, List<Machine>> victims;

  AimedFault(Action fault, Function<Occasion, List<Machine>> victims) {
    this.fault = fault;
    this.victims = victims;
  }

  @Override
  public boolean perform(Occasion on) {
    boolean performed = false;
    for (Machine victim : victims.apply(on)) {
      performed |= fault.perform(new Occasion(on.site(), victim, on.random(), on.ending()));
    }
    return performed;
  }

  /** Chooses a machine that gets a new voter by a move that the target knows. */
  private static List<Machine> newcomers(Occasion on) {
    List<Machine> newcomers = new ArrayList<>();
    for (ClusterPartition partition : partitions(on)) {
      newcomers.addAll(Newcomers.of(on.site(), on.target(), partition));
    }
    return newcomers.isEmpty() ? newcomers : List.of(on.oneOf(newcomers));
  }

  /** Chooses a machine of the partition that has the fewest replicas, and of those the youngest. */
  private static List<Machine> holderOfTheFewestCopies(Occasion on) {
    return partitions(on).stream()
        .reduce((one, next) -> next.replicas().size() <= one.replicas().size() ? next : one)
        .map(partition -> on.oneOf(partition.replicas()).node().value())
        .stream()
        .flatMap(node -> on.site().machines().stream().filter(each -> each.nodeId().equals(node)))
        .toList();
  }

  private static List<ClusterPartition> partitions(Occasion on) {
    return on.site().serving().contains(on.target())
        ? on.target().process().partitions()
        : List.of();
  }

  private static List<Machine> most(Occasion on) {
    return on.site().machines().stream().filter(each -> on.random().nextInt(4) > 0).toList();
  }
}

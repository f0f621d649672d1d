package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Site;

/** What the judges know about majorities, for the faults that lose nodes for good. */
public final class Quorums {

  private Quorums() {}

  /** Tells whether a node serves, and each partition keeps a majority without some machines. */
  public static boolean remainWithout(Site site, Predicate<Machine> gone) {
    return View.newest(site)
        .filter(
            view ->
                partitionsOf(view).stream()
                    .noneMatch(id -> site.logs().of(view.cluster(), id).lacksMajorityWithout(gone)))
        .isPresent();
  }

  /** Tells whether a node serves, and the healthy machines are a majority of each partition. */
  public static boolean areWorking(Site site) {
    return View.newest(site)
        .filter(view -> !new Majorities(site, view).groupFor(partitionsOf(view)).isEmpty())
        .isPresent();
  }

  /** Runs until the majorities work, and returns false if they do not work in time. */
  public static boolean awaitWorking(Site site) {
    return Convergence.comesTrue(site.world(), () -> areWorking(site), Progress.PATIENCE);
  }

  /** Tells whether a serving node lists a machine among the nodes that have not left. */
  public static boolean isMember(Site site, Machine machine) {
    return View.newest(site).filter(view -> view.nodes().contains(machine.nodeId())).isPresent();
  }

  /** Returns the number of serving nodes that the highest replication factor still needs. */
  public static int missingNodes(Site site) {
    return View.newest(site).stream()
        .flatMap(view -> view.partitions().stream())
        .mapToInt(partition -> partition.replicationFactor() - site.serving().size())
        .max()
        .orElse(0);
  }

  /** Runs until a machine has left the cluster, or until its successor has given up. */
  public static void awaitReplacement(Site site, Machine lost, Machine successor) {
    Convergence.comesTrue(
        site.world(), () -> !isMember(site, lost) || !successor.isWanted(), Duration.ofMinutes(2));
  }

  private static List<PartitionId> partitionsOf(View view) {
    return Stream.concat(
            Stream.of(Majorities.SYSTEM), view.partitions().stream().map(ClusterPartition::id))
        .toList();
  }
}

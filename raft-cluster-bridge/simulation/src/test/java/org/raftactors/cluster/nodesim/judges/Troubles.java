package org.raftactors.cluster.nodesim.judges;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;

/**
 * Tells where the schedule has left no cause for a complaint. A machine counts as troubled in every
 * doubtful case, including every mark that this class does not know.
 */
final class Troubles {

  /** These marks tell of the past, or of the operator's wishes. */
  private static final Set<Mark> HARMLESS =
      EnumSet.of(
          Mark.POWER_CUT,
          Mark.RAN_OUT_OF_SPACE,
          Mark.JOINER,
          Mark.RESTORED,
          Mark.DISMISSED,
          Mark.CLOCK_JUMPED,
          Mark.STALLED);

  private final Site site;
  private final View view;
  private final Majorities majorities;

  Troubles(Site site) {
    this.site = site;
    this.view = View.newest(site).orElse(View.NONE);
    this.majorities = new Majorities(site, view);
  }

  static ClusterMap mapOf(Machine serving) {
    return serving.process().state().map();
  }

  Optional<Machine> machine(String node) {
    return site.machines().stream().filter(each -> each.nodeId().equals(node)).findFirst();
  }

  /** Tells whether a node serves with the newest map, and no fault touches it or its network. */
  boolean isWell(Machine machine) {
    return site.serving().contains(machine)
        && mapOf(machine).version() == view.version()
        && HARMLESS.containsAll(site.marks(machine))
        && Majorities.hasWorkingDisk(site, machine)
        && machine.room().isSteady()
        && machine.room().isEnoughForANewReplica()
        && !Hindrances.doubtsItsLogEnd(site, machine)
        && majorities.canStart(machine)
        && site.machines().stream()
            .allMatch(other -> site.network().isSound(machine.name(), other.name()))
        // Messages to a node that has moved are lost until the map has its address.
        && mapOf(machine).nodes().stream()
            .anyMatch(
                node ->
                    node.id().value().equals(machine.nodeId())
                        && node.host().equals(machine.host()));
  }

  /** Tells whether all members are well, and no other machine of the site runs. */
  boolean areAllWell() {
    return !view.nodes().isEmpty()
        && view.nodes().stream().allMatch(node -> machine(node).filter(this::isWell).isPresent())
        && site.machines().stream()
            .allMatch(each -> view.nodes().contains(each.nodeId()) || each.process() == null);
  }

  /** Tells whether a partition has no plan, and all nodes of its replicas are well. */
  boolean isAtRest(MappedPartition partition) {
    return !partition.isBusy()
        && partition.replicas().stream()
            .allMatch(each -> machine(each.node().value()).filter(this::isWell).isPresent())
        && majorities.voters(partition.id()).stream().allMatch(this::isWell);
  }

  /**
   * Tells whether a fault comes and goes, or has not shown yet. No finding can then say for sure
   * what will help. This holds for a network that loses or delays some messages, for a disk that
   * lags or has not been tried, for a disk at the edge of its reserve, and for an application that
   * fails only in some calls.
   */
  boolean areErratic() {
    return site.serving().stream()
        .anyMatch(
            one ->
                !one.room().isSteady()
                    || Applications.isFaulty(site, one)
                    || (site.marks(one).contains(Mark.BAD_DISK)
                        && !one.device().hasFailedForGood()
                        && !(one.device().hangs() && one.device().isWriteInFlight()))
                    || site.serving().stream()
                        .anyMatch(other -> site.network().isSlow(one.name(), other.name())));
  }
}

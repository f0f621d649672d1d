package org.raftactors.cluster.nodesim.judges;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.Finding;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.core.membership.ReplicaId;

/**
 * Compares the findings of one node with the real state of the machines, disks and network.
 * Findings about plans, load and the progress of single replicas are not compared.
 */
final class Claims {

  private final Site site;
  private final Machine asked;
  private final Majorities.View view;
  private final Majorities majorities;

  Claims(Site site, Machine asked) {
    this.site = site;
    this.asked = asked;
    this.view = Majorities.View.of(asked);
    this.majorities = new Majorities(site, view);
  }

  /** Tells whether the simulation knows that a finding is not true at this moment. */
  boolean refutes(Finding finding) {
    // A recovery can lose writes, so no finding may suggest it while its majorities work.
    if (finding.remedy().contains("`recover`")
        && hasTheNewestMap()
        && hasMajorityInReach(Majorities.SYSTEM)
        && finding.partitions().stream().allMatch(this::hasMajorityInReach)) {
      return true;
    }
    return switch (finding.code()) {
      case "node-unreachable" -> isAbout(finding, this::isReached);
      case "network-cut", "one-way-cut" -> areConnected(namedIn(finding));
      case "node-starting", "node-stopped" -> isAbout(finding, site.serving()::contains);
      case "disk-full", "disk-failing", "disk-slow", "writes-rejected" ->
          isAbout(finding, each -> Majorities.hasWorkingDisk(site, each));
      case "data-damaged" -> isAbout(finding, this::hasLostNothing);
      case "no-majority", "voters-cut-off", "doubtful-log-end" ->
          hasTheNewestMap() && finding.partitions().stream().anyMatch(this::hasMajorityInReach);
      case "electing" ->
          hasTheNewestMap() && finding.partitions().stream().anyMatch(this::cannotElect);
      // No schedule has the causes of these findings.
      case "certificate", "connection-refused", "states-differ", "timers-unreadable" -> true;
      default -> false;
    };
  }

  /** A finding that should name a node, and names none, is refuted as well. */
  private boolean isAbout(Finding finding, Predicate<Machine> isWell) {
    String node = finding.node().map(NodeId::value).orElse("");
    return site.machines().stream().filter(each -> each.nodeId().equals(node)).allMatch(isWell);
  }

  private List<Machine> namedIn(Finding finding) {
    List<String> words = List.of(finding.text().split("\\W", -1));
    return site.machines().stream().filter(each -> words.contains(each.nodeId())).toList();
  }

  private boolean isReached(Machine machine) {
    return site.serving().contains(machine) && areConnected(List.of(machine, asked));
  }

  /** Messages to a node that has moved are really lost until the sender learns its address. */
  private boolean areConnected(List<Machine> machines) {
    return machines.stream()
        .allMatch(
            one ->
                !one.hasMoved()
                    && machines.stream()
                        .allMatch(other -> site.network().isSound(one.name(), other.name())));
  }

  private boolean hasLostNothing(Machine machine) {
    return Stream.of(Mark.POWER_CUT, Mark.LOST_WRITE, Mark.LOST_DISK, Mark.LOST_REPLICA)
        .noneMatch(site.marks(machine)::contains);
  }

  private boolean hasTheNewestMap() {
    return Majorities.View.newest(site).orElse(view).version() == view.version();
  }

  private boolean hasMajorityInReach(PartitionId partition) {
    Hindrances hindrances = new Hindrances(site, view.cluster());
    return !majorities
        .groupToChange(
            List.of(partition),
            each ->
                isReached(each)
                    && each.process().state().actors().containsKey(partition)
                    && !hindrances.doesNotKnowItsReplica(each, partition))
        .isEmpty();
  }

  private boolean cannotElect(PartitionId partition) {
    var logs = majorities.logs(partition);
    Predicate<List<ReplicaId>> hasMajority =
        voters ->
            voters.isEmpty()
                || 2 * logs.machinesOf(voters).stream().filter(Claims::mayVote).count()
                    > voters.size()
                || logs.machinesOf(voters).size()
                    < voters.size(); // A new voter may have no log yet.
    return !logs.configurations().isEmpty()
        && logs.configurations().stream()
            .noneMatch(
                each -> hasMajority.test(each.voters()) && hasMajority.test(each.outgoing()));
  }

  private static boolean mayVote(Machine machine) {
    return machine.isUp()
        && !machine.device().hasFailedForGood()
        && !(machine.device().hangs() && machine.device().isWriteInFlight());
  }
}

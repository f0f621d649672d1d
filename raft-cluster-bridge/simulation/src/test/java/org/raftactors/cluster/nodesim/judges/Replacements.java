package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.nodesim.judges.Consultation.Demand;
import org.raftactors.cluster.nodesim.judges.Consultation.Goal;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.Advice.Way;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;

/**
 * Judges that repairs finish by themselves in a calm. A voter on a machine that is out of order
 * must be replaced, if a healthy machine is free and the majorities work. If no machine is free,
 * the advice of {@code explain} must help.
 */
final class Replacements {

  /** An idle disk is tried once a minute, and a first target may have to be given up. */
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private static final Set<String> CODES = Set.of("too-few-nodes", "placement-waits");

  private final Site site;
  private final Predicate<Way> preferred;

  Replacements(Site site, Predicate<Way> preferred) {
    this.site = site;
    this.preferred = preferred;
  }

  /** Demands nothing with the default of {@code repair-after}, which is longer than a calm. */
  void demand(Demand withoutASpare) {
    if (site.shape().settings().containsKey("raft-actors.node.repair-after")) {
      demandTheDue();
      View.newest(site).stream()
          .flatMap(view -> view.partitions().stream())
          .map(ClusterPartition::id)
          .filter(id -> withoutASpare(id).isPresent())
          .findFirst()
          .ifPresent(id -> follow(id, withoutASpare));
    }
  }

  private void demandTheDue() {
    if (!due().isEmpty()) {
      site.world().count("repair demanded");
      if (!Convergence.comesTrue(site.world(), () -> due().isEmpty(), PATIENCE)) {
        Standstill.fail(site, "plans end", "a lost voter is not replaced in " + due());
      }
    }
  }

  private void follow(PartitionId id, Demand demand) {
    Goal goal =
        new Goal(
            "the repair of " + id,
            demand,
            () -> withoutASpare(id),
            finding -> CODES.contains(finding.code()) && finding.partitions().contains(id));
    new Consultation(site, goal, preferred).follow();
    demandTheDue();
  }

  /** Returns a node to ask if a voter is down, and all running machines are healthy voters. */
  private Optional<Machine> withoutASpare(PartitionId id) {
    if (site.machines().stream().allMatch(Machine::isWanted)) {
      return Optional.empty();
    }
    View view = View.newest(site).orElse(View.NONE);
    // A replica that has not been needed yet has no log.
    Set<String> listed = new Majorities(site, view).listedVoters(id);
    List<Machine> voters =
        site.machines().stream().filter(each -> listed.contains(each.nodeId())).toList();
    List<Machine> running = site.machines().stream().filter(Machine::isWanted).toList();
    List<Machine> group = Plans.groupFor(site, List.of(Majorities.SYSTEM, id));
    boolean needsASpare =
        view.partition(id).filter(each -> each.plan().isEmpty()).isPresent()
            && voters.stream().anyMatch(each -> each.process() == null && !each.isWanted())
            && voters.containsAll(running)
            && group.containsAll(running);
    return Plans.ableToAnswer(site, group).filter(any -> needsASpare).findFirst();
  }

  private List<ClusterPartition> due() {
    View view = View.newest(site).orElse(View.NONE);
    Majorities majorities = new Majorities(site, view);
    return view.partitions().stream().filter(each -> isDue(each, view, majorities)).toList();
  }

  private boolean isDue(ClusterPartition partition, View view, Majorities majorities) {
    // The logs of an idle partition do not show that its last configuration is committed.
    Set<String> listed = majorities.listedVoters(partition.id());
    List<Machine> voters =
        majorities.voters(partition.id()).stream()
            .filter(each -> listed.contains(each.nodeId()))
            .toList();
    return partition.plan().stream().allMatch(plan -> plan.kind() == PartitionPlan.Kind.MOVE)
        && voters.stream()
            .anyMatch(
                each ->
                    VoterChanges.isOutOfOrder(each)
                        || Applications.haveStopped(site, each, partition))
        && majorities
            .groupToChange(
                List.of(Majorities.SYSTEM, partition.id()),
                each -> each.room().isEnoughForSnapshots())
            .stream()
            .filter(each -> site.serving().contains(each) && view.joined().contains(each.nodeId()))
            .filter(each -> each.room().isEnoughForANewReplica())
            .anyMatch(each -> !voters.contains(each) && !site.marks(each).contains(Mark.DISMISSED));
  }
}

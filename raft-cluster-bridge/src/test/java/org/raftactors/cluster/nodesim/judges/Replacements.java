package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;

/**
 * Judges that repairs finish by themselves in a calm. A voter on a machine that is out of order
 * must be replaced, if a healthy machine is free and the majorities work.
 */
final class Replacements {

  /** An idle disk is tried once a minute, and a first target may have to be given up. */
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final Site site;

  Replacements(Site site) {
    this.site = site;
  }

  /** Demands nothing with the default of {@code repair-after}, which is longer than a calm. */
  void demand() {
    if (site.shape().settings().containsKey("raft-actors.node.repair-after") && !due().isEmpty()) {
      site.world().count("repair demanded");
      if (!Convergence.comesTrue(site.world(), () -> due().isEmpty(), PATIENCE)) {
        Standstill.fail(site, "plans end", "a lost voter is not replaced in " + due());
      }
    }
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
        && voters.stream().anyMatch(VoterChanges::isOutOfOrder)
        && majorities
            .groupToChange(
                List.of(Majorities.SYSTEM, partition.id()),
                each -> each.room().isEnoughForSnapshots())
            .stream()
            .filter(each -> site.serving().contains(each) && view.joined().contains(each.nodeId()))
            .anyMatch(each -> !voters.contains(each) && !site.marks(each).contains(Mark.DISMISSED));
  }
}

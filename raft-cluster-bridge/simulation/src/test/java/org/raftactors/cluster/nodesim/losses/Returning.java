package org.raftactors.cluster.nodesim.losses;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;

/**
 * Starts machines of a cluster that was recovered or restored without them. They may go on as the
 * old cluster, whose clients and judges remain, but they must not affect the new cluster.
 */
final class Returning {

  private static final int MOST_RETURNS = 3;

  private final Site site;
  private final List<Machine> away = new ArrayList<>();
  private final List<Machine> returned = new ArrayList<>();

  Returning(Site site) {
    this.site = site;
  }

  void mayReturn(Machine machine) {
    if (site.logs().hasHadLogs(machine) && !machine.hasLostItsDisk()) {
      away.add(machine);
    }
  }

  void neverReturns(Machine machine) {
    away.remove(machine);
  }

  boolean bringBack(Occasion on) {
    if (away.isEmpty()) {
      return false;
    }
    int count = on.random().nextBoolean() ? 1 : Math.min(MOST_RETURNS, away.size());
    for (int left = count; left > 0; left--) {
      Machine machine = away.remove(on.random().nextInt(away.size()));
      on.say("the lost " + machine + " comes back");
      returned.add(machine);
      machine.onExit(this::exited);
      machine.comeBack();
    }
    return true;
  }

  private void exited(Machine.Exit exit) {
    if (exit.reason().contains("was declared lost")) {
      site.world().count("returned node declared lost");
      if (exit.code() != 78) {
        site.world().fail("exits", exit + " lets the supervisor restart a lost node");
      }
    }
  }

  /**
   * ClusterRecovery, "Nodes that come back": a lost node that hears from a recovered node stops for
   * good. It hears only from the nodes whose addresses it knows, and that it has not replaced.
   */
  void demandFences(boolean addressesHaveChanged) {
    Clusters clusters = site.part(Clusters.class);
    for (Machine machine : returned) {
      boolean isHeard =
          !addressesHaveChanged
              && clusters.current().wasRecoveredFrom(clusters.of(machine.name()))
              && site.serving().stream().map(site::marks).anyMatch(Returning::isLastingFounder);
      if (isHeard && !site.world().runUntil(() -> !machine.isWanted(), Progress.PATIENCE)) {
        site.world().fail("recovery", "the lost " + machine + " runs beside the recovered nodes");
      }
    }
  }

  private static boolean isLastingFounder(Set<Mark> marks) {
    return !marks.contains(Mark.JOINER) && !marks.contains(Mark.DISMISSED);
  }
}

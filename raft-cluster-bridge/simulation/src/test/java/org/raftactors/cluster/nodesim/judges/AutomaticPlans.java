package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * Judges that a healed cluster splits a busy partition and merges quiet neighbours by itself, if
 * its settings say so. All other judges apply to such plans as they do to those of the operator.
 *
 * <p>One run in sixteen has such settings, with limits that the clients cross.
 */
public final class AutomaticPlans {

  public static final String SECTION = "raft-actors.reshaping.automatic.";

  /** The limits for the number of key ranges. Below the upper limit, some range has four keys. */
  public static final int FEWEST = 1;

  public static final int MOST = 5;

  private static final String JUDGE = "automatic plans";
  private static final Duration BETWEEN_READS = Duration.ofMillis(250);
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Site site;
  private final World world;
  private final Set<String> ended = new TreeSet<>();
  private int splits;

  /** Counts the automatic plans of a site from now on. */
  public AutomaticPlans(Site site) {
    this.site = site;
    this.world = site.world();
    if (sets("split") || sets("merge")) {
      world.every(Duration.ofSeconds(1), this::look);
    }
  }

  private boolean sets(String name) {
    return site.shape().settings().containsKey(SECTION + name);
  }

  private void look() {
    for (Machine machine : site.serving()) {
      NodeState state = machine.process().state();
      for (Plan plan : state.map().ended()) {
        if (!plan.reason().equals("on request") && ended.add(state.clusterId() + " " + plan.id())) {
          world.count("automatic " + plan.kind() + " " + plan.phase());
          splits += plan.kind() == Plan.Kind.SPLIT && plan.phase() == Plan.Phase.DONE ? 1 : 0;
        }
      }
    }
  }

  /** Makes the partitions busy and then quiet. Everything must have healed. */
  public void demand(Clients clients) {
    if (sets("split-above-requests")) {
      demandASplit(clients);
    }
    if (sets("merge") && !Convergence.comesTrue(world, () -> mergeable().isEmpty(), PATIENCE)) {
      Standstill.fail(site, JUDGE, "the quiet neighbours " + mergeable() + " are not merged");
    }
    if (sets("split") || sets("merge")) {
      new Convergence(site).demand();
    }
  }

  private void demandASplit(Clients clients) {
    int before = splits;
    long end = world.now() + PATIENCE.toNanos();
    ReadLevel level = ReadLevel.stale(Duration.ofSeconds(2));
    while (splits == before && ranges().size() < MOST) {
      if (world.now() > end) {
        Standstill.fail(site, JUDGE, "none of the busy partitions " + ranges() + " is split");
      }
      for (Machine at : site.serving().stream().limit(1).toList()) {
        for (String key : Clients.KEYS) {
          var unused = clients.read(at.process(), key, level);
        }
      }
      world.runFor(BETWEEN_READS);
    }
  }

  private List<ClusterPartition> ranges() {
    return View.newest(site).orElse(View.NONE).partitions().stream()
        .filter(each -> each.range().isPresent())
        .toList();
  }

  /** Neighbours stay apart if their factors or their numbers of replicas differ. */
  private List<ClusterPartition> mergeable() {
    List<ClusterPartition> ranges = ranges();
    for (int i = 1; i < ranges.size() && ranges.size() > FEWEST; i++) {
      ClusterPartition one = ranges.get(i - 1);
      ClusterPartition other = ranges.get(i);
      if (one.replicationFactor() == other.replicationFactor()
          && one.replicas().size() == other.replicas().size()) {
        return List.of(one, other);
      }
    }
    return List.of();
  }
}

package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.internal.support.format.FormatLevel;

/**
 * Judges the raise of a map to the base level. The level never falls. Below the base level, only
 * the level and what a node tells about itself may change. In a calm, the map must reach the base
 * level if the system partition has a working majority.
 */
public final class Raises {

  public static final String JUDGE = "raise";

  /** Counts the clusters whose map has risen to the base level. */
  public static final String RISEN = "raise: map has risen";

  private Raises() {}

  /** Returns the decided maps of the nodes that run on some machines. */
  public static Stream<ClusterMap> mapsOf(List<Machine> machines) {
    return machines.stream()
        .filter(each -> each.isUp() && each.process().hasNode())
        .map(each -> each.process().state().map())
        .filter(map -> map.version() > 0);
  }

  public static boolean isLow(ClusterMap map) {
    return map.level() < FormatLevel.BASE;
  }

  /** Judges a map against the newest map before it. Versions between them may be unknown. */
  static void checkStep(World world, ClusterMap before, ClusterMap map) {
    if (map.level() < before.level()) {
      world.fail(JUDGE, "the level falls from %s to %s".formatted(before.level(), map.level()));
    } else if (before.level() == FormatLevel.BASE && map.level() == FormatLevel.NEWEST) {
      world.count("raise: map has reached the newest level");
    } else if (isLow(before)) {
      boolean wasLowThroughout = isLow(map) || map.version() == before.version() + 1;
      if (wasLowThroughout && !whatMustWait(before).equals(whatMustWait(map))) {
        world.fail(JUDGE, "below the base level, " + before + " has become " + map);
      } else if (!isLow(map)) {
        world.count(RISEN);
      }
    }
  }

  private static List<Object> whatMustWait(ClusterMap map) {
    var members =
        map.nodes().stream()
            .map(node -> List.of(node.id(), node.standing(), node.mayLead(), node.replaces()))
            .toList();
    return List.of(members, map.system(), map.partitions().all(), map.settings(), map.lastPlan());
  }

  /** Demands the base level in a calm. It takes no time if all nodes have that level. */
  public static void demand(Site site) {
    if (!Convergence.comesTrue(site.world(), () -> !isDue(site), Progress.PATIENCE)) {
      site.world().fail(JUDGE, "the map stays below the base level in a calm");
      site.world().runFor(Duration.ZERO);
    }
  }

  private static boolean isDue(Site site) {
    if (mapsOf(site.serving()).noneMatch(Raises::isLow)) {
      return false;
    }
    List<Machine> able =
        Plans.ableToAnswer(site, Plans.groupFor(site, List.of(Majorities.SYSTEM))).toList();
    return mapsOf(able).anyMatch(Raises::isLow);
  }
}

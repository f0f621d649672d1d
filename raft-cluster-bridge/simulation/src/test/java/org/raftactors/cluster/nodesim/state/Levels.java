package org.raftactors.cluster.nodesim.state;

import java.util.Map;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.money.Pair;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.testkit.internal.actors.Randoms;

/**
 * Draws the format level of a schedule's cluster.
 *
 * <p>Two thirds of the clusters begin at the newest format level, as new clusters do. The others
 * begin as upgraded clusters, and in half of those the operator raises the level during the storms.
 */
public final class Levels {

  /** The operator tries to raise the level in each storm if the settings have this path. */
  public static final String RAISED = "simulation.raised-level";

  private Levels() {}

  /** Tells when a run with these settings forgets the idle pairs of lasting accounts. */
  public static Pair.Forgetting ofLastingPairs(Map<String, Object> settings) {
    if (Boolean.TRUE.equals(settings.get(NodeConfiguration.NEWEST_LEVEL))) {
      return Pair.Forgetting.FROM_THE_START;
    }
    return settings.containsKey(RAISED) ? Pair.Forgetting.PERHAPS_LATER : Pair.Forgetting.NEVER;
  }

  /**
   * Lets two thirds of the clusters begin at the newest level. The others begin as upgraded
   * clusters do, and the operator raises the level in half of them.
   */
  public static Schedule addTo(Schedule schedule) {
    RandomGenerator random = new Randoms(schedule.seed()).of("format level");
    if (random.nextInt(3) > 0) {
      return schedule.with(Map.of(NodeConfiguration.NEWEST_LEVEL, true));
    } else if (random.nextBoolean()) {
      return schedule;
    }
    Schedule raised = schedule.with(Map.of(RAISED, true));
    for (int round = 0; round < schedule.rounds(); round++) {
      raised = raised.withEarly(Upgrade.RAISE_LEVEL, round, random);
    }
    return raised;
  }
}

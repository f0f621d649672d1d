package org.raftactors.cluster.nodesim.faults;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * Gives each machine timing settings of its own, as a cluster has in the middle of a change of its
 * settings. A machine keeps them for the whole run, so no node forgets the promise of a lease.
 */
public final class Timings {

  /** The machines of a site differ if the settings of its shape have this path. */
  public static final String SETTING = "simulation.different-timings";

  /** The values of which {@code explain} must report a difference. */
  private static final List<String> COMPARED =
      List.of("raft-actors.node.hello-interval", "raft-actors.partition.election-timeout-min");

  private Timings() {}

  /** Draws the settings of the machines that are added to a site from now on. */
  public static void applyTo(Site site) {
    if (site.shape().settings().containsKey(SETTING)) {
      site.onNewMachine(each -> draw(each, site.world().random("timings of " + each)));
    }
  }

  /** Tells whether two machines differ in a setting that should be the same on all nodes. */
  public static boolean differ(Machine one, Machine other) {
    return COMPARED.stream()
        .anyMatch(path -> !Objects.equals(one.settings().get(path), other.settings().get(path)));
  }

  /**
   * No heartbeat interval exceeds a third of any node's election timeout. No hello interval exceeds
   * the default, from which the judges take the time in which a silent node must be noticed.
   */
  private static void draw(Machine machine, RandomGenerator random) {
    Map<String, Integer> millis = new TreeMap<>();
    int election = oneOf(random, 600, 1_000, 1_500);
    millis.put("partition.election-timeout-min", election);
    millis.put("partition.election-timeout-max", election + oneOf(random, 300, election));
    millis.put("partition.heartbeat-interval", oneOf(random, 50, 100, 200, 200));
    millis.put("partition.apply-stall-timeout", oneOf(random, 2_000, 10_000));
    millis.put("partition.restart-backoff-max", oneOf(random, 2_000, 10_000));
    millis.put("node.hello-interval", oneOf(random, 150, 300, 500, 500));
    millis.put("node.hand-over-timeout", oneOf(random, 500, 3_000));
    millis.put("placement.report-interval", oneOf(random, 2_000, 10_000));
    millis.put("reshaping.give-up-after", oneOf(random, 10_000, 30_000));
    millis.forEach(
        (path, value) -> machine.settings().putIfAbsent("raft-actors." + path, value + "ms"));
    machine
        .settings()
        .replace("raft-actors.sleep.after", "2s", oneOf(random, 500, 2_000, 4_000) + "ms");
  }

  private static int oneOf(RandomGenerator random, int... values) {
    return values[random.nextInt(values.length)];
  }
}

package org.raftactors.cluster.nodesim.schedule;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.testkit.internal.actors.Randoms;

/**
 * Makes the nodes guests in a Pekko cluster that the application forms from seed nodes.
 *
 * <p>This happens in a quarter of the runs. Models of Pekko's seed nodes and, in most of these
 * runs, of its split brain resolver then form and divide the Pekko cluster. A guest must never join
 * or down anything itself, and may end if a resolver has downed it. All modelled members are nodes.
 */
public final class Guests {

  private Guests() {}

  /** Changes a quarter of the schedules. Most of these get a split brain resolver. */
  public static Schedule addTo(Schedule schedule) {
    RandomGenerator random = new Randoms(schedule.seed()).of("guests");
    if (random.nextInt(4) > 0) {
      return schedule;
    }
    Shape shape = of(schedule.shape(), random.nextInt(4) > 0);
    return new Schedule(schedule.seed(), shape, schedule.rounds(), schedule.steps());
  }

  /** Returns a shape whose first three machines are the seed nodes. */
  public static Shape of(Shape shape, boolean withResolver) {
    Map<String, Object> settings = new TreeMap<>(shape.settings());
    settings.put("pekko.cluster.roles", List.of("raft-node"));
    settings.put(
        "pekko.cluster.seed-nodes",
        IntStream.rangeClosed(1, Math.min(3, shape.nodes()))
            .mapToObj(number -> "pekko://simulated@10.0.0." + number + ":" + Machine.PORT)
            .toList());
    if (withResolver) {
      settings.put(
          "pekko.cluster.downing-provider-class",
          "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider");
      // Shorter than the default, so that the resolver decides within a storm.
      settings.put("pekko.cluster.split-brain-resolver.stable-after", "5s");
    }
    return new Shape(shape.nodes(), shape.zones(), shape.networkNanos(), settings);
  }
}

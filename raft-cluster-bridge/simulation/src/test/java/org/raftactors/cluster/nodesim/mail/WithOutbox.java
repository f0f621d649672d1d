package org.raftactors.cluster.nodesim.mail;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.operator.PartitionCall;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.testkit.internal.actors.Randoms;

/** Gives the main application of a schedule a {@link Mailroom}. */
public final class WithOutbox {

  public static final String SETTING = "simulation.outbox";

  private WithOutbox() {}

  /** Tells whether the nodes have an outbox. A state on disk cannot keep one. */
  public static boolean isIn(Map<String, Object> settings) {
    return settings.containsKey(SETTING) && !settings.containsKey(StateDisk.SETTING);
  }

  /** Changes an eighth of the schedules. These also get a split, and half of them a merge. */
  public static Schedule addTo(Schedule schedule) {
    RandomGenerator random = new Randoms(schedule.seed()).of("outbox");
    if (random.nextInt(8) > 0) {
      return schedule;
    }
    List<Step> steps = new ArrayList<>(schedule.steps());
    long storm = Schedule.STORM.toMillis();
    List<Action> calls = List.of(PartitionCall.SPLIT, PartitionCall.MERGE);
    for (int round = random.nextInt(2); round >= 0; round--) { // Later storms have more old faults.
      Duration at = Duration.ofMillis(random.nextLong(storm / 4, storm));
      steps.add(
          new Step(steps.size(), round, at, calls.get(round), Trigger.NONE, Duration.ZERO, 0));
    }
    Shape shape = schedule.shape();
    Map<String, Object> settings = new TreeMap<>(shape.settings());
    settings.put(SETTING, true);
    return new Schedule(
        schedule.seed(),
        new Shape(shape.nodes(), shape.zones(), shape.networkNanos(), settings),
        schedule.rounds(),
        List.copyOf(steps));
  }
}

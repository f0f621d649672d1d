package org.raftactors.cluster.nodesim.state;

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
import org.raftactors.testkit.actors.Randoms;

/** Lets the application of a schedule keep its state on disk, and adds the faults of that state. */
public final class OnDisk {

  /** Lets the clients send commands that touch a second key, which other partitions refuse. */
  public static final String REFUSALS = "simulation.refused-commands";

  private OnDisk() {}

  /** Changes a quarter of the schedules, unless {@code nodes.state} is set. */
  public static Schedule addTo(Schedule schedule) {
    boolean drawn = new Randoms(schedule.seed()).of("state on disk").nextInt(4) == 0;
    return switch (System.getProperty("nodes.state", drawn ? "disk" : "heap")) {
      case "disk" -> of(schedule);
      case "refusals" -> withRefusals(of(schedule));
      case "heap" -> schedule;
      default -> throw new IllegalArgumentException("nodes.state must be disk, refusals or heap");
    };
  }

  /** Returns the option that makes a replay keep its state where this schedule does. */
  public static String option(Schedule schedule) {
    if (schedule.shape().settings().containsKey(REFUSALS)) {
      return " -Dnodes.state=refusals";
    }
    boolean onDisk = schedule.shape().settings().containsKey(StateDisk.SETTING);
    return " -Dnodes.state=" + (onDisk ? "disk" : "heap");
  }

  /** Returns the schedule with the state on disk, and with faults of that state. */
  public static Schedule of(Schedule schedule) {
    RandomGenerator random = new Randoms(schedule.seed()).of("faults of the state");
    List<Step> steps = new ArrayList<>(schedule.steps());
    List<StateFault> faults = List.of(StateFault.values());
    for (int round = 0; round < schedule.rounds(); round++) {
      for (int left = random.nextInt(3); left > 0; left--) {
        StateFault fault = faults.get(random.nextInt(faults.size()));
        long at = random.nextLong(Schedule.STORM.toMillis() * 3 / 4);
        steps.add(step(steps, round, at, fault));
        if (fault == StateFault.KILL_AFTER_RESHAPING) {
          Action call = random.nextBoolean() ? PartitionCall.SPLIT : PartitionCall.MERGE;
          steps.add(step(steps, round, at + 1, call));
        }
      }
    }
    Shape shape =
        random.nextInt(4) == 0 ? with(schedule.shape(), OpenBatches.SETTING) : schedule.shape();
    return new Schedule(schedule.seed(), of(shape), schedule.rounds(), steps);
  }

  /** Returns the same shape with the state on disk. */
  public static Shape of(Shape shape) {
    return with(shape, StateDisk.SETTING);
  }

  private static Schedule withRefusals(Schedule schedule) {
    return new Schedule(
        schedule.seed(), with(schedule.shape(), REFUSALS), schedule.rounds(), schedule.steps());
  }

  private static Shape with(Shape shape, String setting) {
    Map<String, Object> settings = new TreeMap<>(shape.settings());
    settings.put(setting, true);
    return new Shape(shape.nodes(), shape.zones(), shape.networkNanos(), settings);
  }

  private static Step step(List<Step> earlier, int round, long atMillis, Action action) {
    Duration at = Duration.ofMillis(atMillis);
    return new Step(earlier.size(), round, at, action, Trigger.NONE, Duration.ofSeconds(10), 0);
  }
}

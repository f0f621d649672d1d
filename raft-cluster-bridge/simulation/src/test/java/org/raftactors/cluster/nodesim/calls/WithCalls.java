package org.raftactors.cluster.nodesim.calls;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.cluster.nodesim.state.Recording;
import org.raftactors.testkit.internal.actors.Randoms;

/** Lets the accounts of a recording schedule make calls, and adds faults, rates and traces. */
public final class WithCalls {

  /** The application has handlers, and makes calls, if the settings have this path. */
  public static final String SETTING = "simulation.calls";

  private static final String PROPERTY = "nodes.calls";

  private WithCalls() {}

  public static boolean isIn(Map<String, Object> settings) {
    return settings.containsKey(SETTING);
  }

  /** Changes three quarters of the recording schedules, or as a property says. */
  public static Schedule addTo(Schedule schedule) {
    boolean isDrawn = new Randoms(schedule.seed()).of("calls").nextInt(4) > 0;
    return switch (System.getProperty(PROPERTY, isDrawn ? "on" : "off")) {
      case "on" -> Recording.isIn(schedule.shape().settings()) ? of(schedule) : schedule;
      case "off" -> schedule;
      default -> throw new IllegalArgumentException(PROPERTY + " must be on or off");
    };
  }

  /** Returns the option that lets a replay make calls if this schedule does. */
  public static String option(Schedule schedule) {
    return " -D" + PROPERTY + (isIn(schedule.shape().settings()) ? "=on" : "=off");
  }

  private static Schedule of(Schedule schedule) {
    RandomGenerator random = new Randoms(schedule.seed()).of("faults of the provider");
    List<Step> steps = new ArrayList<>(schedule.steps());
    List<Action> faults = new ArrayList<>(List.of(ProviderFault.values()));
    faults.addAll(List.of(NarrowFault.values()));
    long storm = Schedule.STORM.toMillis();
    for (int round = 0; round < schedule.rounds(); round++) {
      for (int left = random.nextInt(1, 4); left > 0; left--) {
        steps.add(
            new Step(
                steps.size(),
                round,
                Duration.ofMillis(random.nextLong(storm * 3 / 4)),
                faults.get(random.nextInt(faults.size())),
                Trigger.NONE,
                Duration.ofMillis(random.nextLong(1_000, storm)),
                random.nextInt(8) == 0 ? 1 : 0));
      }
    }
    return new Schedule(schedule.seed(), schedule.shape(), schedule.rounds(), List.copyOf(steps))
        .with(Map.of(SETTING, true, SimulatedTracer.SETTING, true))
        .with(Map.of(Provider.RATE, random.nextInt(3) == 0 ? random.nextInt(6, 30) : 0));
  }
}

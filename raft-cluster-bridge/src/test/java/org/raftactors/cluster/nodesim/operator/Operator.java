package org.raftactors.cluster.nodesim.operator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.testkit.actors.Randoms;

/** Adds the operator's calls to a schedule, and aims faults at the plans that these calls begin. */
public final class Operator {

  private Operator() {}

  /** Returns a schedule with the calls that its seed draws. Half of the seeds draw no calls. */
  public static Schedule addTo(Schedule schedule) {
    RandomGenerator random = new Randoms(schedule.seed()).of("operator");
    if (random.nextBoolean()) {
      return schedule;
    }
    List<Action> calls =
        new ArrayList<>(List.of(PartitionCall.SPLIT, PartitionCall.MERGE, PartitionCall.MOVE));
    for (int kinds = random.nextInt(1, 5); kinds > 0; kinds--) {
      calls.add(oneOf(List.of(PartitionCall.values()), random));
      calls.add(oneOf(List.of(NodeCall.values()), random));
    }
    List<Step> steps = new ArrayList<>(schedule.steps());
    for (int round = 0; round < schedule.rounds(); round++) {
      for (int left = random.nextInt(2, 7); left > 0; left--) {
        Duration at = Duration.ofMillis(random.nextLong(Schedule.STORM.toMillis()));
        Action call = oneOf(calls, random);
        steps.add(new Step(steps.size(), round, at, call, Trigger.NONE, Duration.ZERO, 0));
        if (random.nextBoolean()) {
          Step fault = oneOf(schedule.steps(), random);
          Action aimed = random.nextInt(3) > 0 ? fault.action() : takingBack(call);
          Trigger trigger = oneOf(triggersOf(call), random);
          steps.add(
              new Step(steps.size(), round, at, aimed, trigger, fault.lasts(), fault.rounds()));
        }
      }
    }
    return new Schedule(
        schedule.seed(), withEarlyRepairs(schedule.shape()), schedule.rounds(), List.copyOf(steps));
  }

  private static Action takingBack(Action call) {
    return call == NodeCall.LEAVE ? NodeCall.STAY : PartitionCall.CANCEL;
  }

  private static List<Trigger> triggersOf(Action call) {
    if (call == PartitionCall.SPLIT || call == PartitionCall.REMOVE) {
      return List.of(Trigger.PREPARING, Trigger.FINISHING, Trigger.GIVING_UP);
    }
    return call == PartitionCall.MERGE
        ? List.of(Trigger.PREPARING, Trigger.COPYING, Trigger.ABSORBING, Trigger.FINISHING)
        : List.of(Trigger.COPYING, Trigger.JOINT, Trigger.JOINT);
  }

  /** Lets repairs, and the time-outs of moves, fall within a run. */
  private static Shape withEarlyRepairs(Shape shape) {
    Map<String, Object> settings = new TreeMap<>(shape.settings());
    settings.put("raft-actors.node.repair-after", "20s");
    return new Shape(shape.nodes(), shape.zones(), shape.networkNanos(), settings);
  }

  private static <T> T oneOf(List<T> things, RandomGenerator random) {
    return things.get(random.nextInt(things.size()));
  }
}

package org.raftactors.cluster.nodesim.operator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.faults.DataLoss;
import org.raftactors.cluster.nodesim.faults.DiskFault;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.faults.SnapshotFault;
import org.raftactors.cluster.nodesim.faults.SpaceFault;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.testkit.internal.actors.Randoms;

/** Adds the operator's calls to a schedule, and aims faults at the plans that these calls begin. */
public final class Operator {

  private static final List<Action> USUAL_CALLS =
      List.of(
          PartitionCall.SPLIT,
          PartitionCall.MERGE,
          PartitionCall.MERGE,
          PartitionCall.MOVE,
          PartitionCall.REMOVE,
          NodeCall.LEAVE);

  /** The faults that most plans have to take into account. */
  private static final List<Action> USUAL_FAULTS =
      List.of(
          ProcessFault.KILL,
          ProcessFault.KILL,
          ProcessFault.KILL,
          SpaceFault.TIGHT_DISK,
          SpaceFault.FULL_DISK,
          SpaceFault.FULL_SNAPSHOT_DISK);

  private static final List<Trigger> RESTARTS =
      List.of(Trigger.STOPPING, Trigger.STARTING, Trigger.OTHER_IS_DOWN);

  private final Schedule schedule;
  private final RandomGenerator random;
  private final List<Step> steps;

  private Operator(Schedule schedule) {
    this.schedule = schedule;
    this.random = new Randoms(schedule.seed()).of("operator");
    this.steps = new ArrayList<>(schedule.steps());
  }

  /** Returns a schedule with the calls that its seed draws. Half of the seeds draw no changes. */
  public static Schedule addTo(Schedule schedule) {
    Operator operator = new Operator(schedule);
    schedule.steps().forEach(operator::provoke);
    boolean changes = operator.random.nextBoolean();
    if (changes) {
      operator.addCalls();
    }
    if (schedule.shape().nodes() == 1 && operator.random.nextBoolean()) {
      changes = true;
      operator.growAndWipe();
    }
    Shape shape = changes ? withEarlyRepairs(schedule.shape()) : schedule.shape();
    return LeaderCall.addTo(
        new Schedule(schedule.seed(), shape, schedule.rounds(), List.copyOf(operator.steps)));
  }

  /** Often restarts a node for a step that waits for a node to stop or to start. */
  private void provoke(Step step) {
    if (RESTARTS.contains(step.trigger()) && random.nextBoolean()) {
      Duration down = Duration.ofMillis(random.nextInt(100, 2_000));
      steps.add(
          new Step(
              steps.size(), step.round(), step.at(), ProcessFault.STOP, Trigger.NONE, down, 0));
    }
  }

  /** A cluster grows from one node, and then a node is rebuilt with its usual settings. */
  private void growAndWipe() {
    addCall(0, Duration.ofSeconds(8), NodeCall.GROW, Trigger.NONE);
    addFault(1, anyTime(), DataLoss.WIPED_DISK, Trigger.NONE);
  }

  private void addCalls() {
    List<Action> calls = new ArrayList<>(USUAL_CALLS);
    for (int kinds = random.nextInt(1, 4); kinds > 0; kinds--) {
      calls.add(oneOf(List.of(PartitionCall.values())));
      calls.add(oneOf(List.of(NodeCall.values())));
    }
    for (int round = 0; round < schedule.rounds(); round++) {
      for (int left = random.nextInt(2, 6); left > 0; left--) {
        Duration at = anyTime();
        Action call = oneOf(calls);
        if (random.nextInt(5) == 0) { // The operator has not noticed a fault.
          Duration earlier = Duration.ofMillis((long) (at.toMillis() * random.nextDouble()));
          addFault(round, earlier, oneOf(USUAL_FAULTS), Trigger.NONE);
        }
        addCall(round, at, call, Trigger.NONE);
        if (random.nextInt(3) > 0) {
          aimAt(call, round, at);
        }
      }
    }
  }

  /** Aims a fault, a call that takes the change back, or both at a stage of the change. */
  private void aimAt(Action call, int round, Duration at) {
    List<Trigger> stages = stagesOf(call);
    if (stages.isEmpty()) {
      return;
    }
    Trigger stage = oneOf(stages);
    if (stage == Trigger.GIVING_UP) {
      addCall(round, at, PartitionCall.CANCEL, stages.get(0));
    }
    // Three in eight changes are taken back, and a third of these also meet a fault.
    int draw = random.nextInt(8);
    if (draw < 3) {
      boolean leaves = call == NodeCall.LEAVE || call == NodeCall.EXCHANGE;
      addCall(round, at, leaves ? NodeCall.STAY : PartitionCall.CANCEL, stage);
    }
    if (draw >= 2) {
      Step fault = oneOf(schedule.steps());
      Duration from = stage == Trigger.LACKS_A_LOG ? delayASeed(round, at, fault.action()) : at;
      steps.add(
          new Step(
              steps.size(), round, from, fault.action(), stage, fault.lasts(), fault.rounds()));
    }
  }

  /**
   * Lets a node fail to write the seed of a split, and returns the time for the fault that aims at
   * this node. A disk has one fault at a time, so another fault of the disk comes afterwards, while
   * the node waits for its next attempt.
   */
  private Duration delayASeed(int round, Duration at, Action aimed) {
    Duration lasts = Duration.ofMillis(random.nextInt(1_000, 5_000));
    Action failing = SnapshotFault.FAILING_SNAPSHOTS;
    steps.add(new Step(steps.size(), round, at, failing, Trigger.NONE, lasts, 0));
    return aimed instanceof DiskFault ? at.plus(lasts).plusMillis(1) : at;
  }

  /** Returns the triggers that a call can bring about, beginning with the first stage. */
  private static List<Trigger> stagesOf(Action call) {
    if (call == PartitionCall.SPLIT) {
      return List.of(Trigger.PREPARING, Trigger.FINISHING, Trigger.GIVING_UP, Trigger.LACKS_A_LOG);
    } else if (call == PartitionCall.REMOVE) {
      return List.of(Trigger.PREPARING, Trigger.GIVING_UP);
    } else if (call == PartitionCall.MERGE) {
      return List.of(
          Trigger.COPYING,
          Trigger.ABSORBING,
          Trigger.ABSORBING,
          Trigger.FINISHING,
          Trigger.GIVING_UP);
    }
    boolean movesNothing =
        List.of(PartitionCall.CREATE, PartitionCall.CANCEL, NodeCall.STAY, NodeCall.DRAIN)
            .contains(call);
    if (!movesNothing && call instanceof NodeCall && call != NodeCall.REPLICATE) {
      return List.of(Trigger.COPYING, Trigger.JOINT, Trigger.JOINT, Trigger.SYSTEM_MOVES);
    }
    return movesNothing ? List.of() : List.of(Trigger.COPYING, Trigger.JOINT, Trigger.JOINT);
  }

  private void addCall(int round, Duration at, Action call, Trigger trigger) {
    steps.add(new Step(steps.size(), round, at, call, trigger, Duration.ZERO, 0));
  }

  /** Adds a fault that lasts through the storm, and mostly through the calm as well. */
  private void addFault(int round, Duration at, Action fault, Trigger trigger) {
    steps.add(new Step(steps.size(), round, at, fault, trigger, Schedule.STORM, random.nextInt(3)));
  }

  private Duration anyTime() {
    return Duration.ofMillis(random.nextLong(Schedule.STORM.toMillis() * 9 / 10));
  }

  /** Lets repairs, and the time-outs of moves, fall within a run. */
  private static Shape withEarlyRepairs(Shape shape) {
    Map<String, Object> settings = new TreeMap<>(shape.settings());
    settings.put("raft-actors.node.repair-after", "20s");
    return new Shape(shape.nodes(), shape.zones(), shape.networkNanos(), settings);
  }

  private <T> T oneOf(List<T> things) {
    return things.get(random.nextInt(things.size()));
  }
}

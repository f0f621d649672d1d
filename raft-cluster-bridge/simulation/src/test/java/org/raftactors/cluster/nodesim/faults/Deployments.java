package org.raftactors.cluster.nodesim.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.judges.AutomaticPlans;
import org.raftactors.cluster.nodesim.losses.LossFault;
import org.raftactors.cluster.nodesim.machine.Application;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.operator.NodeCall;
import org.raftactors.cluster.nodesim.operator.PartitionCall;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.testkit.internal.actors.Randoms;

/** Adds what applications and their settings bring to a schedule. Each choice has its own draw. */
public final class Deployments {

  private static final String AUTOMATIC = AutomaticPlans.SECTION;
  private static final String REPAIR_AFTER = "raft-actors.node.repair-after";

  /** The calls that make an application split, merge, restore or discard a state. */
  private static final List<Action> CALLS =
      List.of(PartitionCall.SPLIT, PartitionCall.MERGE, PartitionCall.MOVE, NodeCall.JOIN);

  private static final Map<String, Object> BOTH_WAYS =
      Map.of("split", true, "split-above-requests", 8, "merge", true, "merge-below-requests", 1);

  /** The loads of the clients and the sizes of their ledgers lie on both sides of these limits. */
  private static final List<Map<String, Object>> LIMITS =
      List.of(
          Map.of("split", true, "split-above-requests", 4),
          Map.of("split", true, "split-above-bytes", "1 KiB"),
          Map.of("merge", true),
          BOTH_WAYS);

  private final Schedule schedule;
  private final Map<String, Object> settings;
  private final List<Step> steps;

  private Deployments(Schedule schedule) {
    this.schedule = schedule;
    this.settings = new TreeMap<>(schedule.shape().settings());
    this.steps = new ArrayList<>(schedule.steps());
  }

  /**
   * Gives some schedules an application that throws, hangs or is missing, different timings, or
   * automatic splits or merges.
   */
  public static Schedule addTo(Schedule schedule) {
    Deployments added = new Deployments(schedule);
    Randoms randoms = new Randoms(schedule.seed());
    RandomGenerator defects = randoms.of("defects");
    if (defects.nextInt(12) == 0) {
      int kinds = SecondLedger.isIn(added.settings) ? 3 : 2;
      added.add(List.of(ApplicationFault.values()).get(defects.nextInt(kinds)), defects);
    }
    if (randoms.of("timings").nextInt(10) == 0) {
      added.settings.put(Timings.SETTING, true);
    }
    RandomGenerator automatic = randoms.of("automatic plans");
    if (automatic.nextInt(16) == 0) {
      added.reshapeBy(LIMITS.get(automatic.nextInt(LIMITS.size())));
    }
    return added.result();
  }

  /**
   * Gives a changed {@code apply} to a quarter of some schedules with state on disk. These lose no
   * machine for good, since a recovery cannot use the log of an outvoted replica.
   */
  public static Schedule addChangedApplyTo(Schedule schedule) {
    RandomGenerator random = new Randoms(schedule.seed()).of("changed apply");
    if (schedule.shape().nodes() < 3 || random.nextInt(4) > 0) {
      return schedule;
    }
    Deployments added = new Deployments(schedule);
    added.steps.replaceAll(step -> step.action() instanceof LossFault ? asKill(step) : step);
    added.add(ApplicationFault.CHANGED_APPLY, random);
    return added.result();
  }

  /** Returns the schedule with automatic splits and merges by load. */
  public static Schedule withAutomaticPlans(Schedule schedule) {
    Deployments added = new Deployments(schedule);
    added.reshapeBy(BOTH_WAYS);
    return added.result();
  }

  private static Step asKill(Step of) {
    return new Step(
        of.number(), of.round(), of.at(), ProcessFault.KILL, of.trigger(), of.lasts(), 0);
  }

  /** Half of the defects outlast a calm, and half of them meet a call of the operator. */
  private void add(ApplicationFault fault, RandomGenerator random) {
    settings.put(Application.SETTING, true);
    settings.putIfAbsent(REPAIR_AFTER, "20s");
    if (fault == ApplicationFault.HANGING_APPLICATION) {
      settings.putAll(ApplicationFault.THREADS_THAT_MAY_HANG);
    }
    long storm = Schedule.STORM.toMillis();
    for (int round = 0; round < schedule.rounds() - 1; round++) {
      // A changed apply needs three copies of everything, which other steps soon put at risk.
      long latest = fault == ApplicationFault.CHANGED_APPLY ? storm / 8 : storm / 2;
      Duration at = Duration.ofMillis(random.nextLong(latest / 5, latest));
      Duration lasts = Duration.ofMillis(random.nextLong(500, storm));
      steps.add(new Step(steps.size(), round, at, fault, Trigger.NONE, lasts, random.nextInt(2)));
      if (random.nextBoolean()) {
        Duration later = at.plusMillis(random.nextLong(storm / 3));
        Action call = CALLS.get(random.nextInt(CALLS.size()));
        steps.add(new Step(steps.size(), round, later, call, Trigger.NONE, Duration.ZERO, 0));
      }
    }
  }

  private void reshapeBy(Map<String, Object> limits) {
    limits.forEach((name, value) -> settings.put(AUTOMATIC + name, value));
    settings.put(AUTOMATIC + "sustain", "1s");
    settings.put(AUTOMATIC + "cool-down", "4s");
    settings.put(AUTOMATIC + "min-partitions", AutomaticPlans.FEWEST);
    settings.put(AUTOMATIC + "max-partitions", AutomaticPlans.MOST);
    settings.put("raft-actors.placement.report-interval", "1s");
  }

  private Schedule result() {
    Shape shape = schedule.shape();
    return new Schedule(
        schedule.seed(),
        new Shape(shape.nodes(), shape.zones(), shape.networkNanos(), settings),
        schedule.rounds(),
        List.copyOf(steps));
  }
}

package org.raftactors.cluster.nodesim.state;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.clients.BackupAction;
import org.raftactors.cluster.nodesim.clients.PaymentAction;
import org.raftactors.cluster.nodesim.faults.Deployments;
import org.raftactors.cluster.nodesim.faults.NetworkFault;
import org.raftactors.cluster.nodesim.losses.LossFault;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.operator.PartitionCall;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.testkit.internal.actors.Randoms;

/** Lets the application of a schedule keep its state on disk, and adds the faults of that state. */
public final class OnDisk {

  /** Lets the clients send commands that touch a second key, which other partitions refuse. */
  public static final String REFUSALS = "simulation.refused-commands";

  private OnDisk() {}

  /**
   * Changes a quarter of the schedules, and adds transfers to two thirds of these, unless {@code
   * nodes.state} is set.
   */
  public static Schedule addTo(Schedule schedule) {
    RandomGenerator random = new Randoms(schedule.seed()).of("state on disk");
    String drawn = random.nextInt(4) > 0 ? "heap" : random.nextInt(3) < 2 ? "transfers" : "disk";
    return switch (System.getProperty("nodes.state", drawn)) {
      case "transfers" -> Deployments.addChangedApplyTo(withTransfers(schedule));
      case "disk" -> Deployments.addChangedApplyTo(of(schedule));
      case "refusals" -> withRefusals(of(schedule));
      case "recording" -> Recording.of(schedule);
      case "heap" -> schedule;
      default ->
          throw new IllegalArgumentException(
              "nodes.state must be disk, refusals, transfers, recording or heap");
    };
  }

  /** Returns the option that makes a replay keep its state where this schedule does. */
  public static String option(Schedule schedule) {
    if (schedule.shape().settings().containsKey(REFUSALS)) {
      return " -Dnodes.state=refusals";
    } else if (Recording.isIn(schedule.shape().settings())) {
      return " -Dnodes.state=recording";
    } else if (schedule.shape().settings().containsKey(Bank.SETTING)) {
      return " -Dnodes.state=transfers";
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

  /**
   * Returns the schedule with the state on disk, and with transfers between accounts. It gets more
   * splits and merges, and surges of payments around its steps. A quarter of the schedules get a
   * restore or a recovery, and half of them get {@link Spills}.
   */
  public static Schedule withTransfers(Schedule schedule) {
    return withTransfers(schedule, true);
  }

  static Schedule withTransfers(Schedule schedule, boolean maySpill) {
    Schedule onDisk = of(schedule);
    RandomGenerator random = new Randoms(schedule.seed()).of("transfers");
    List<Step> steps = new ArrayList<>(onDisk.steps());
    long storm = Schedule.STORM.toMillis();
    for (int round = 0; round < schedule.rounds(); round++) {
      Action call = round == 0 || random.nextBoolean() ? PartitionCall.SPLIT : PartitionCall.MERGE;
      steps.add(step(steps, round, random.nextLong(storm), call));
    }
    for (Step other : List.copyOf(steps)) {
      boolean reshapes =
          other.action() == PartitionCall.SPLIT || other.action() == PartitionCall.MERGE;
      long at = other.at().toMillis() - (reshapes ? 0 : random.nextInt(300));
      if (other.trigger() == Trigger.NONE && at >= 0 && (reshapes || random.nextInt(4) == 0)) {
        boolean isLast = at > storm / 2 && random.nextBoolean();
        Action surge = isLast ? PaymentAction.LAST_PAYMENTS : PaymentAction.PAYMENTS;
        steps.add(step(steps, other.round(), at, surge));
      }
    }
    if (random.nextInt(4) == 0) {
      int round = random.nextInt(schedule.rounds());
      long at = random.nextLong(storm / 4, storm * 3 / 4);
      Action loss = random.nextBoolean() ? LossFault.LOSE_ALL : LossFault.LOSE_MAJORITY;
      steps.add(step(steps, round, at, BackupAction.BACKUP));
      // A survivor of this cut lags in some partitions, and not in others.
      steps.add(step(steps, round, at + storm / 10, NetworkFault.PARTIAL_CUT));
      steps.add(step(steps, round, at + storm / 5, loss));
    }
    Shape shape = maySpill && random.nextBoolean() ? Spills.addTo(onDisk.shape()) : onDisk.shape();
    return new Schedule(schedule.seed(), with(shape, Bank.SETTING), schedule.rounds(), steps);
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

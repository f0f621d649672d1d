package org.raftactors.cluster.nodesim.rush;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.raftactors.cluster.nodesim.faults.DiskFault;
import org.raftactors.cluster.nodesim.faults.NetworkFault;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.faults.ReplicaFault;
import org.raftactors.cluster.nodesim.faults.SpaceFault;
import org.raftactors.cluster.nodesim.losses.AddressFault;
import org.raftactors.cluster.nodesim.operator.NodeCall;
import org.raftactors.cluster.nodesim.operator.PartitionCall;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.testkit.internal.actors.Randoms;

/**
 * Turns a fifth of the schedules into rushes. An ordinary schedule mixes many kinds of steps, so a
 * certain change seldom meets a certain disturbance. A rush draws one change and up to three
 * disturbances, and repeats that combination in each storm with other delays and other victims.
 */
public final class Rush {

  /**
   * A call of the operator, or a cause for a repair.
   *
   * @param stages the triggers that it can bring about
   * @param near half of its disturbances are drawn from these, and the other half from all
   */
  private record Change(Action call, List<Trigger> stages, List<Action> near) {}

  /**
   * An action that comes with each change.
   *
   * @param stage the trigger for which it waits, or {@code NONE} if it keeps a distance instead
   * @param distance the longest time after the call, or before the call if it is negative
   * @param lasting whether a fault lasts through the storm, and often through the calm
   */
  private record Disturbance(Action action, Trigger stage, Duration distance, boolean lasting) {}

  /** The disturbances that concern splits, merges and removals most. */
  private static final List<Action> NEAR_A_PLAN =
      List.of(
          PartitionCall.CANCEL,
          PartitionCall.REPLICATE_PARTITION,
          Surge.BURST_OF_REQUESTS,
          AimedFault.KILL_OF_SMALLEST,
          AimedFault.FAILING_SNAPSHOTS_OF_MOST);

  private static final List<Action> NEAR_A_MOVE =
      List.of(
          PartitionCall.CANCEL,
          ProcessFault.WIDE_POWER_CUT,
          AimedFault.KILL_OF_NEWCOMER,
          AimedFault.SLOW_MACHINES_OF_NEWCOMER);

  private static final List<Action> NEAR_A_NODE =
      List.of(
          ProcessFault.WIDE_POWER_CUT, Surge.RELAY_OF_ABSENCES, Interruption.PAUSE_OF_CONTROLLER);

  private static final List<Trigger> OF_A_MOVE = List.of(Trigger.COPYING, Trigger.JOINT);

  private static final List<Trigger> OF_A_NODE =
      List.of(Trigger.COPYING, Trigger.JOINT, Trigger.SYSTEM_MOVES);

  private static final List<Change> CHANGES =
      List.of(
          new Change(
              PartitionCall.SPLIT, List.of(Trigger.PREPARING, Trigger.FINISHING), NEAR_A_PLAN),
          new Change(
              PartitionCall.MERGE,
              List.of(Trigger.COPYING, Trigger.ABSORBING, Trigger.FINISHING),
              NEAR_A_PLAN),
          new Change(PartitionCall.REMOVE, List.of(Trigger.PREPARING), NEAR_A_PLAN),
          new Change(PartitionCall.MOVE, OF_A_MOVE, NEAR_A_MOVE),
          new Change(PartitionCall.REPLICATE_PARTITION, OF_A_MOVE, NEAR_A_MOVE),
          new Change(NodeCall.LEAVE, OF_A_NODE, NEAR_A_NODE),
          new Change(NodeCall.EXCHANGE, OF_A_NODE, NEAR_A_NODE),
          new Change(NodeCall.GROW, OF_A_NODE, NEAR_A_NODE),
          new Change(ReplicaFault.DAMAGED_REPLICA, OF_A_MOVE, NEAR_A_MOVE));

  private static final List<Action> DISTURBANCES =
      Stream.<Action[]>of(
              AimedFault.values(),
              Surge.values(),
              Interruption.values(),
              ReplicaFault.values(),
              new Action[] {
                ProcessFault.KILL,
                ProcessFault.PAUSE,
                ProcessFault.WIDE_POWER_CUT,
                NetworkFault.CUT,
                NetworkFault.PORT_CUT,
                DiskFault.LAGGING_DISK,
                SpaceFault.FULL_DISK,
                AddressFault.NEW_ADDRESSES,
                PartitionCall.CANCEL,
                PartitionCall.SPLIT,
                PartitionCall.MERGE,
                PartitionCall.MOVE,
                PartitionCall.REPLICATE_PARTITION
              })
          .flatMap(Stream::of)
          .toList();

  /** Steps that give the cluster a past before the change meets it. */
  private static final List<Action> OPENINGS =
      List.of(
          PartitionCall.MERGE,
          PartitionCall.CREATE,
          Opening.REPLICATE_ONCE,
          Opening.KILL_OF_THE_FIRST);

  private static final Duration ELECTION = Duration.ofMillis(2_500);

  private static final List<Duration> DISTANCES =
      Stream.of(-8_000, -1_000, 1_000, 12_000).map(Duration::ofMillis).toList();

  private final RandomGenerator random;
  private final List<Step> steps = new ArrayList<>();

  private Rush(RandomGenerator random) {
    this.random = random;
  }

  /** Returns the schedule itself, or a rush that keeps its cluster and a few of its steps. */
  public static Schedule sometimesInsteadOf(Schedule schedule) {
    Rush rush = new Rush(new Randoms(schedule.seed()).of("rush"));
    return rush.random.nextInt(5) == 0 ? rush.draw(schedule) : schedule;
  }

  private Schedule draw(Schedule ordinary) {
    Change change = oneOf(CHANGES);
    List<Disturbance> disturbances = new ArrayList<>();
    for (int left = random.nextInt(1, 4); left > 0; left--) {
      Action action = oneOf(random.nextBoolean() ? change.near : DISTURBANCES);
      Trigger stage = random.nextBoolean() ? oneOf(change.stages) : Trigger.NONE;
      stage = action.name().endsWith("NEWCOMER") ? Trigger.COPYING : stage;
      disturbances.add(new Disturbance(action, stage, oneOf(DISTANCES), random.nextBoolean()));
    }
    for (int i = 0; i < OPENINGS.size(); i++) {
      if (random.nextInt(4) == 0) {
        add(0, Duration.ofSeconds(1 + i), OPENINGS.get(i), Trigger.NONE, ELECTION, 0);
      }
    }
    int times = disturbances.stream().anyMatch(Disturbance::lasting) ? 1 : 3;
    long share = Schedule.STORM.toMillis() * 3 / 4 / times;
    for (int round = 0; round < ordinary.rounds(); round++) {
      for (int i = 0; i < times; i++) {
        Duration at = Duration.ofMillis(i * share + random.nextLong(share));
        add(round, at, change.call, Trigger.NONE, Duration.ZERO, 0);
        for (Disturbance each : disturbances) {
          disturb(round, at, each);
        }
      }
    }
    // Other faults often keep the change from even beginning, so half of the rushes have none.
    for (Step step : random.nextBoolean() ? ordinary.steps() : List.<Step>of()) {
      if (random.nextInt(4) == 0 && !step.trigger().followsARecovery()) {
        add(step.round(), step.at(), step.action(), step.trigger(), step.lasts(), step.rounds());
      }
    }
    Shape shape = ordinary.shape();
    Map<String, Object> settings = new TreeMap<>(shape.settings());
    // With the shorter time, a repair falls into the same storm as its cause.
    settings.put("raft-actors.node.repair-after", oneOf(List.of("5s", "20s")));
    return new Schedule(
        ordinary.seed(),
        new Shape(shape.nodes(), shape.zones(), shape.networkNanos(), settings),
        ordinary.rounds(),
        List.copyOf(steps));
  }

  private void disturb(int round, Duration call, Disturbance by) {
    long millis = call.toMillis();
    if (by.stage == Trigger.NONE) {
      millis += (long) (by.distance.toMillis() * random.nextDouble());
    }
    Duration at = Duration.ofMillis(Math.max(0, Math.min(millis, Schedule.STORM.toMillis() - 1)));
    Duration lasts = by.lasting ? Schedule.STORM : Duration.ofMillis(random.nextInt(200, 4_000));
    add(round, at, by.action, by.stage, lasts, by.lasting ? random.nextInt(2) : 0);
  }

  private void add(
      int round, Duration at, Action action, Trigger trigger, Duration lasts, int rounds) {
    steps.add(new Step(steps.size(), round, at, action, trigger, lasts, rounds));
  }

  private <T> T oneOf(List<T> things) {
    return things.get(random.nextInt(things.size()));
  }
}

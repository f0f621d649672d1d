package org.raftactors.cluster.nodesim.operator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.nodesim.faults.DiskFault;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.testkit.internal.actors.Randoms;

/** The operator's steering of leaders. */
public enum LeaderCall implements Action {
  TRANSFER,
  /** Edits the preferred zone of one node, so that the nodes disagree after its next start. */
  PREFER_ZONE;

  private static final String BALANCING = "raft-actors.leader-balancing.";

  /** No node is in the last of these zones. */
  private static final List<String> ZONES = List.of("", "z0", "z1", "z1", "z2", "z9");

  @Override
  public boolean perform(Occasion on) {
    if (this == TRANSFER) {
      return Calls.of(on).filter(LeaderCall::transfer).isPresent();
    }
    String zone = on.oneOf(ZONES);
    on.say(on.target() + " is to prefer the zone '" + zone + "'");
    on.target().settings().put(BALANCING + "preferred-zone", zone);
    return true;
  }

  private static boolean transfer(Calls calls) {
    PartitionId partition = calls.partition(calls.partitions());
    List<NodeId> holders = calls.holdersOf(partition);
    NodeId to = calls.node(calls.servingNodes().stream().filter(holders::contains).toList());
    return calls.sendToNode(
        "transfer " + partition + " to " + to,
        node -> node.leaders().transfer(partition, to),
        next -> true);
  }

  /**
   * Adds steering to a third of the schedules: transfers, a preferred zone, and a disk that lags
   * for a whole storm. Balancing is then eager enough to act within a storm.
   */
  static Schedule addTo(Schedule schedule) {
    RandomGenerator random = new Randoms(schedule.seed()).of("steering");
    if (random.nextInt(3) > 0) {
      return schedule;
    }
    List<Step> steps = new ArrayList<>(schedule.steps());
    for (int round = 0; round < schedule.rounds(); round++) {
      for (int left = random.nextInt(1, 6); left > 0; left--) {
        Duration at = Duration.ofMillis(random.nextLong(Schedule.STORM.toMillis()));
        Action call = random.nextInt(5) == 0 ? PREFER_ZONE : TRANSFER;
        steps.add(new Step(steps.size(), round, at, call, Trigger.NONE, Duration.ZERO, 0));
      }
      if (random.nextInt(3) == 0) {
        Action lag = DiskFault.LAGGING_DISK;
        steps.add(
            new Step(steps.size(), round, Duration.ZERO, lag, Trigger.NONE, Schedule.STORM, 0));
      }
    }
    Shape shape = schedule.shape();
    Map<String, Object> settings = new TreeMap<>(shape.settings());
    settings.put(BALANCING + "stability", "1s");
    settings.put(BALANCING + "cool-down", "3s");
    settings.put(BALANCING + "preferred-zone", ZONES.get(random.nextInt(ZONES.size())));
    int zones = shape.nodes() >= 3 && random.nextBoolean() ? 3 : shape.zones();
    return new Schedule(
        schedule.seed(),
        new Shape(shape.nodes(), zones, shape.networkNanos(), settings),
        schedule.rounds(),
        List.copyOf(steps));
  }
}

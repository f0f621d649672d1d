package org.raftactors.cluster.nodesim.resources;

import static org.raftactors.cluster.nodesim.resources.Scarcity.PARTITION;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.faults.DiskFault;
import org.raftactors.cluster.nodesim.faults.MachineFault;
import org.raftactors.cluster.nodesim.faults.NetworkFault;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.operator.PartitionCall;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.testkit.internal.actors.Randoms;

/**
 * Draws the schedules whose loads are several times as large as the bounds on memory. The heap and
 * most bounds are a 32nd to a 64th of those of a node with 256 MiB, so that such loads are cheap.
 */
public final class HeavySchedules {

  /** Marks the shape of a heavy schedule. */
  public static final String SETTING = "simulation.heavy";

  static final int HEAP_BYTES = 8 << 20;
  static final int ENTRY_BYTES = 48 << 10;

  private static final int EVERY = 12;
  private static final int ROUNDS = 2;
  private static final int LOADS_IN_A_STORM = 3;

  /** Each of these makes a queue grow, or leaves a replica with much to catch up on. */
  private static final List<Action> HINDRANCES =
      List.of(
          LineFault.NARROW_LINE,
          LineFault.NARROW_LINE,
          MachineFault.SLOW_MACHINES,
          MachineFault.SLOW_MACHINES,
          DiskFault.LAGGING_DISK,
          DiskFault.HANGING_DISK,
          ProcessFault.KILL,
          ProcessFault.STOP,
          ProcessFault.PAUSE,
          NetworkFault.ONE_WAY_CUT,
          NetworkFault.PORT_CUT,
          NetworkFault.DELAY);

  /** These read the log or the state that a load has left. */
  private static final List<Action> SEQUELS =
      List.of(
          ProcessFault.KILL,
          ProcessFault.WIDE_POWER_CUT,
          PartitionCall.SPLIT,
          PartitionCall.MERGE,
          PartitionCall.MOVE);

  private HeavySchedules() {}

  /** Tells whether a search plays a heavy schedule for a seed, as it does for 11, 23, 35. */
  public static boolean isDue(long seed) {
    return Math.floorMod(seed, EVERY) == EVERY - 1;
  }

  /** Tells whether a schedule is heavy. */
  public static boolean has(Schedule schedule) {
    return schedule.shape().settings().containsKey(SETTING);
  }

  /**
   * Draws a schedule in which each load meets a hindrance.
   *
   * @param needed the settings that the application needs
   */
  public static Schedule draw(long seed, Map<String, Object> needed, List<Action> loads) {
    RandomGenerator random = new Randoms(seed).of("heavy schedule");
    List<Step> steps = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      for (int i = 0; i < LOADS_IN_A_STORM; i++) {
        int at = 5_000 * i + random.nextInt(500, 2_000);
        add(steps, round, at - random.nextInt(-300, 500), HINDRANCES, random);
        add(steps, round, at, loads, random);
        if (random.nextInt(3) == 0) {
          add(steps, round, at + random.nextInt(4_000), SEQUELS, random);
        }
      }
    }
    Map<String, Object> settings = new TreeMap<>(needed);
    addBounds(settings);
    settings.put("raft-actors.node.partitions", random.nextInt(1, 3));
    if (random.nextBoolean()) {
      settings.put(Scarcity.SMALL_STEPS, true);
    }
    if (random.nextInt(3) == 0) { // Otherwise a lagging replica applies every entry.
      settings.put(PARTITION + "snapshot-after-entries", 400);
      settings.put(PARTITION + "log-kept-entries", 1);
    }
    long networkNanos = random.nextInt(4) == 0 ? 20_000_000 : 1_000_000;
    Shape shape = new Shape(random.nextInt(4) == 0 ? 4 : 3, 0, networkNanos, settings);
    return new Schedule(seed, shape, ROUNDS, List.copyOf(steps));
  }

  private static void add(
      List<Step> steps, int round, int atMillis, List<Action> choice, RandomGenerator random) {
    Action action = choice.get(random.nextInt(choice.size()));
    Duration lasts = Duration.ofMillis(random.nextInt(2_500, 7_000));
    steps.add(
        new Step(steps.size(), round, Duration.ofMillis(atMillis), action, Trigger.NONE, lasts, 0));
  }

  static void addBounds(Map<String, Object> settings) {
    settings.put(SETTING, true);
    settings.put(StateDisk.SETTING, true);
    settings.put(Scarcity.BANDWIDTH, 8 << 20);
    settings.put("pekko.remote.artery.advanced.maximum-frame-size", "32 KiB");
    settings.put("raft-actors.replication-link.max-pending-bytes", "1 MiB");
    settings.put("raft-actors.node.client.max-in-flight", 400);
    settings.put("raft-actors.node.client.max-in-flight-bytes", "512 KiB");
    settings.put(PARTITION + "max-entry-bytes", ENTRY_BYTES);
    settings.put(PARTITION + "max-append-bytes", "8 KiB");
    settings.put(PARTITION + "max-inflight-bytes", "128 KiB");
    settings.put(PARTITION + "max-write-bytes", "32 KiB");
    settings.put(PARTITION + "max-uncommitted-bytes", "256 KiB");
    settings.put(PARTITION + "max-apply-batch-bytes", "16 KiB");
    settings.put(PARTITION + "max-apply-backlog-bytes", "256 KiB");
    settings.put(PARTITION + "tail-bytes", "256 KiB");
    settings.put(PARTITION + "log-state-every-bytes", "256 KiB");
    settings.put(PARTITION + "max-pending-reads", 300);
    settings.put(PARTITION + "snapshot-chunk-bytes", "16 KiB");
    settings.put(PARTITION + "snapshot-window-bytes", "64 KiB");
  }
}

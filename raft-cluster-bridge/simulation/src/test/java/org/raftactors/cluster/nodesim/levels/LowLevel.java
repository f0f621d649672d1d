package org.raftactors.cluster.nodesim.levels;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.judges.Raises;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.resources.HeavySchedules;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.testkit.internal.actors.Randoms;

/**
 * Lets a cluster begin below the base level.
 *
 * <p>Each founder restarts before the first map exists, so the cluster is founded at level 0. Half
 * of these clusters are then stopped during the raise, and go through an {@link UpgradeAtRest}.
 */
public final class LowLevel {

  public static final String SETTING = "simulation.low-level";

  private LowLevel() {}

  /** Tells whether a run with these settings begins below the base level. */
  public static boolean isIn(Map<String, Object> settings) {
    return settings.containsKey(SETTING);
  }

  /** Changes a quarter of the schedules that are not heavy. */
  public static Schedule addTo(Schedule schedule) {
    boolean isDrawn = new Randoms(schedule.seed()).of("format level").nextInt(4) == 0;
    return isDrawn && !HeavySchedules.has(schedule) ? of(schedule) : schedule;
  }

  /**
   * Changes any schedule, and adds the faults of the raise, and mostly a raise to the newest level.
   */
  public static Schedule of(Schedule schedule) {
    RandomGenerator random = new Randoms(schedule.seed()).of("faults of the raise");
    List<Step> steps = new ArrayList<>(schedule.steps());
    List<RaiseFault> faults = List.of(RaiseFault.values());
    for (int left = random.nextInt(1, 3); left > 0; left--) {
      RaiseFault fault = faults.get(random.nextInt(faults.size()));
      Duration lasts = Duration.ofMillis(Randoms.skewed(random, 50, Schedule.STORM.toMillis()));
      int calms = random.nextInt(4) == 0 ? 1 : 0;
      steps.add(new Step(steps.size(), 0, Duration.ZERO, fault, Trigger.NONE, lasts, calms));
    }
    for (int round = random.nextInt(schedule.rounds() + 1); round < schedule.rounds(); round++) {
      Duration at = Duration.ofMillis(random.nextLong(Schedule.STORM.toMillis()));
      LevelCall raise = LevelCall.RAISE_TO_THE_NEWEST_LEVEL;
      steps.add(new Step(steps.size(), round, at, raise, Trigger.NONE, Duration.ZERO, 0));
    }
    return new Schedule(schedule.seed(), schedule.shape(), schedule.rounds(), List.copyOf(steps))
        .with(Map.of(SETTING, true));
  }

  /** Starts the founders, and returns before the raise has ended, as a rule. */
  public static void begin(Site site) {
    RandomGenerator random = site.world().random("low level");
    found(site);
    if (random.nextBoolean() && stopAt(site, 1 + random.nextInt(2))) {
      new UpgradeAtRest(site).perform(random);
    }
  }

  /** Starts the founders, and restarts each as soon as it knows the id of its cluster. */
  public static void found(Site site) {
    List<Machine> fresh = new ArrayList<>(site.machines());
    fresh.forEach(Machine::start);
    while (!fresh.isEmpty()) {
      await(site.world(), () -> fresh.stream().anyMatch(LowLevel::knowsItsCluster), "no founding");
      for (Machine machine : fresh.stream().filter(LowLevel::knowsItsCluster).toList()) {
        fresh.remove(machine);
        machine.kill();
        machine.start();
      }
    }
  }

  /**
   * Kills all nodes as soon as one has a map of at least this version.
   *
   * @return false if a node has reached the base level by then, in which case all nodes go on
   */
  public static boolean stopAt(Site site, long version) {
    await(
        site.world(),
        () -> Raises.mapsOf(site.machines()).anyMatch(map -> map.version() >= version),
        "no map of version " + version);
    if (!Raises.mapsOf(site.machines()).allMatch(Raises::isLow)) {
      return false;
    }
    site.machines().forEach(Machine::kill);
    site.world().runFor(Duration.ofSeconds(5)); // No message of this release is left in flight.
    return true;
  }

  private static boolean knowsItsCluster(Machine machine) {
    return machine.isUp()
        && machine.process().hasNode()
        && !machine.process().state().clusterId().isEmpty();
  }

  static void await(World world, BooleanSupplier condition, String otherwise) {
    if (!world.runUntil(condition, Progress.PATIENCE)) {
      world.fail(Raises.JUDGE, otherwise + ", although there is no fault");
      world.runFor(Duration.ZERO);
    }
  }
}

package org.raftactors.cluster.nodesim.resources;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.cluster.nodesim.state.Recording;
import org.raftactors.testkit.internal.actors.Randoms;

/** Gives a schedule a bandwidth and small steps, or replaces it by a heavy schedule. */
public final class Scarcity {

  /** The product's step bounds are lowered if the settings have this path. */
  public static final String SMALL_STEPS = "simulation.small-steps";

  /** The bytes per second of each connection. Without this setting the bandwidth is infinite. */
  public static final String BANDWIDTH = "simulation.bandwidth";

  static final String PARTITION = "raft-actors.partition.";

  private Scarcity() {}

  /** Changes a schedule of the ledgers. */
  public static Schedule addTo(Schedule schedule) {
    return HeavySchedules.isDue(schedule.seed()) && !Recording.isForced()
        ? HeavySchedules.draw(schedule.seed(), Map.of(), List.of(Shipment.values()))
        : tighten(schedule);
  }

  /** Gives a quarter of the schedules small steps, and a quarter a bandwidth and narrow lines. */
  public static Schedule tighten(Schedule schedule) {
    RandomGenerator random = new Randoms(schedule.seed()).of("scarcity");
    Shape shape = schedule.shape();
    Map<String, Object> settings = new TreeMap<>(shape.settings());
    List<Step> steps = new ArrayList<>(schedule.steps());
    boolean hasSmallSteps = random.nextInt(4) == 0;
    if (random.nextInt(4) == 0) {
      settings.put(BANDWIDTH, random.nextInt(1 << 20, 16 << 20));
      for (int round = 0; round < schedule.rounds(); round++) {
        Duration at = Duration.ofMillis(random.nextLong(Schedule.STORM.toMillis() / 2));
        Duration lasts = Duration.ofMillis(random.nextLong(500, 8_000));
        steps.add(new Step(steps.size(), round, at, LineFault.NARROW_LINE, Trigger.NONE, lasts, 0));
      }
    }
    if (hasSmallSteps) {
      settings.put(SMALL_STEPS, true);
      addSmallSettings(settings, random);
    }
    return new Schedule(
        schedule.seed(),
        new Shape(shape.nodes(), shape.zones(), shape.networkNanos(), settings),
        schedule.rounds(),
        List.copyOf(steps));
  }

  /** These steps have settings. The windows still let a replica catch up within a calm. */
  private static void addSmallSettings(Map<String, Object> settings, RandomGenerator random) {
    int append = SmallSteps.small(random, 256, 64 << 10);
    settings.put(PARTITION + "max-append-bytes", append);
    settings.put(PARTITION + "max-inflight-bytes", append * random.nextInt(4, 16));
    settings.put(PARTITION + "max-inflight-appends", random.nextInt(4, 16));
    settings.put(PARTITION + "tail-bytes", append * random.nextInt(1, 8));
    int write = SmallSteps.small(random, 256, 64 << 10);
    settings.put(PARTITION + "max-write-bytes", write);
    settings.put(PARTITION + "log-state-every-bytes", write * random.nextInt(4, 32));
    settings.put(PARTITION + "max-apply-batch-bytes", SmallSteps.small(random, 64, 64 << 10));
    int chunk = SmallSteps.small(random, 512, 64 << 10);
    settings.put(PARTITION + "snapshot-chunk-bytes", chunk);
    settings.put(PARTITION + "snapshot-window-bytes", chunk * random.nextInt(2, 8));
  }

  /** Carries out the settings of the simulation that the shape of a site has. */
  public static void applyTo(Site site) {
    Map<String, Object> settings = site.shape().settings();
    site.addPart(SmallSteps.class, new SmallSteps(site.world(), settings.containsKey(SMALL_STEPS)));
    site.network().setBandwidth((int) settings.getOrDefault(BANDWIDTH, 0));
  }
}

package org.raftactors.journal.nodesim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.raftactors.cluster.internal.support.settings.ArchiveSettings;
import org.raftactors.cluster.nodesim.archive.StoreFault;
import org.raftactors.cluster.nodesim.faults.NetworkFault;
import org.raftactors.cluster.nodesim.losses.Aftermath;
import org.raftactors.cluster.nodesim.losses.LossFault;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.testkit.internal.actors.Randoms;

/**
 * What only some schedules have. The property {@code journal.with} gives it to all of them.
 *
 * <p>Three runs in ten have the archive, one has backups, and two have a recovery. Erasures and
 * imports each come in a third of the runs.
 */
enum Feature {
  /** The log archive. All machines are lost, unless the schedule has a recovery. */
  ARCHIVE,
  /** Backups, and the loss of all machines. */
  BACKUP,
  /** The loss of a majority. */
  RECOVERY,
  ERASURE,
  IMPORT;

  private static final long STORM = Schedule.STORM.toMillis();

  private static final List<List<Feature>> DISASTERS =
      List.of(
          List.of(ARCHIVE),
          List.of(ARCHIVE),
          List.of(BACKUP),
          List.of(RECOVERY),
          List.of(ARCHIVE, RECOVERY));

  /** Reads a list such as {@code archive,erasure}. */
  static List<Feature> parse(String names) {
    return Stream.of(names.toUpperCase(Locale.ROOT).split(","))
        .filter(name -> !name.isEmpty())
        .map(Feature::valueOf)
        .toList();
  }

  boolean isIn(Shape shape) {
    return shape.settings().containsKey(setting());
  }

  private String setting() {
    return "simulation.journal." + name();
  }

  /** Adds the forced features to a schedule, and further features by its seed. */
  static Schedule addTo(Schedule schedule, List<Feature> forced) {
    RandomGenerator random = new Randoms(schedule.seed()).of("features");
    Set<Feature> features = EnumSet.noneOf(Feature.class);
    features.addAll(forced);
    int disaster = random.nextInt(2 * DISASTERS.size());
    if (disaster < DISASTERS.size()
        && Collections.disjoint(forced, List.of(ARCHIVE, BACKUP, RECOVERY))) {
      features.addAll(DISASTERS.get(disaster));
    }
    Stream.of(ERASURE, IMPORT).filter(any -> random.nextInt(3) == 0).forEach(features::add);
    Shape old = schedule.shape();
    Map<String, Object> settings = new TreeMap<>(old.settings());
    features.forEach(each -> settings.put(each.setting(), true));
    if (features.contains(ARCHIVE)) {
      settings.put(ArchiveSettings.PATH + ".directory", "memory");
      settings.put(ArchiveSettings.PATH + ".every", Points.EVERY.toMillis());
      settings.put(ArchiveSettings.PATH + ".base-every", random.nextBoolean() ? "10s" : "24h");
      settings.put(ArchiveSettings.PATH + ".keep", random.nextInt(3) == 0 ? "30s" : "14d");
    }
    Shape shape = new Shape(old.nodes(), old.zones(), old.networkNanos(), settings);
    List<Step> steps = withDisaster(schedule, features, random);
    return Aftermath.addTo(new Schedule(schedule.seed(), shape, schedule.rounds(), steps));
  }

  /** A loss may be impossible at its time, so each later storm has another attempt. */
  private static List<Step> withDisaster(
      Schedule schedule, Set<Feature> features, RandomGenerator random) {
    List<Step> steps = new ArrayList<>(schedule.steps());
    int first = random.nextInt(schedule.rounds());
    for (int round = 0; round < schedule.rounds(); round++) {
      long at = random.nextLong(STORM / 2, STORM);
      if (features.contains(ARCHIVE) && random.nextBoolean()) {
        StoreFault[] faults = StoreFault.values();
        add(steps, round, random.nextLong(STORM), faults[random.nextInt(faults.length)]);
      }
      if (features.contains(BACKUP)) {
        add(steps, round, random.nextLong(at), Disasters.Step.BACKUP);
      }
      if (round >= first && features.contains(RECOVERY)) {
        add(steps, round, at - STORM / 10, NetworkFault.PARTIAL_CUT); // So survivors lag.
        add(steps, round, at, LossFault.LOSE_MAJORITY);
      } else if (round >= first && (features.contains(ARCHIVE) || features.contains(BACKUP))) {
        add(steps, round, at, Disasters.Step.LOSE_ALL);
      }
    }
    return steps;
  }

  private static void add(List<Step> steps, int round, long atMillis, Action action) {
    Duration at = Duration.ofMillis(atMillis);
    steps.add(new Step(steps.size(), round, at, action, Trigger.NONE, Duration.ofSeconds(5), 0));
  }
}

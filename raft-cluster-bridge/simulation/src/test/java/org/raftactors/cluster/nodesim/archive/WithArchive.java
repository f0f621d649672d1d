package org.raftactors.cluster.nodesim.archive;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.clients.PaymentAction;
import org.raftactors.cluster.nodesim.faults.DiskFault;
import org.raftactors.cluster.nodesim.faults.NetworkFault;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.losses.LossFault;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.operator.LeaderCall;
import org.raftactors.cluster.nodesim.operator.PartitionCall;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.testkit.internal.actors.Randoms;

/** Switches the log archive on in a schedule, and adds the faults that concern it. */
public final class WithArchive {

  public static final String SETTING = "simulation.log-archive";

  /** The nodes begin without the archive if the settings have this path. */
  static final String LATER = "simulation.log-archive-later";

  static final String SECTION = "raft-actors.log-archive.";
  static final Duration KEEP = Duration.ofSeconds(20);

  private static final String PROPERTY = "nodes.archive";
  private static final List<Action> AT_A_PAUSE =
      List.of(
          ProcessFault.KILL,
          ProcessFault.PAUSE,
          ProcessFault.SUSPEND,
          ProcessFault.POWER_CUT,
          NetworkFault.CUT,
          NetworkFault.ONE_WAY_CUT,
          NetworkFault.PORT_CUT,
          DiskFault.LAGGING_DISK,
          DiskFault.FAILED_WRITES,
          LeaderCall.TRANSFER,
          PartitionCall.SPLIT,
          PartitionCall.MERGE,
          PartitionCall.MOVE,
          PartitionCall.REMOVE);
  private static final List<Action> OF_THE_OPERATOR =
      List.of(
          ArchiveAction.NODE_WITHOUT_ARCHIVE,
          ArchiveAction.NODE_WITH_OTHER_ARCHIVE,
          ArchiveAction.PURGE);

  private final RandomGenerator random;
  private final List<Step> steps;

  private WithArchive(Schedule schedule) {
    this.random = new Randoms(schedule.seed()).of("faults of the archive");
    this.steps = new ArrayList<>(schedule.steps());
  }

  /**
   * Changes half of the schedules with transfers and a seventh of the others, or as a property
   * says.
   */
  public static Schedule addTo(Schedule schedule) {
    boolean isDrawn =
        new Randoms(schedule.seed()).of("archive").nextInt(hasTransfers(schedule) ? 2 : 7) == 0;
    return switch (System.getProperty(PROPERTY, isDrawn ? "on" : "off")) {
      case "on" -> of(schedule);
      case "off" -> schedule;
      default -> throw new IllegalArgumentException(PROPERTY + " must be on or off");
    };
  }

  /** Returns the option that gives a replay an archive if this schedule has one. */
  public static String option(Schedule schedule) {
    return " -D" + PROPERTY + (schedule.shape().settings().containsKey(SETTING) ? "=on" : "=off");
  }

  private static boolean hasTransfers(Schedule schedule) {
    return schedule.shape().settings().containsKey(Bank.SETTING);
  }

  /** Returns a shape with a point in each second, which are kept only briefly. */
  public static Shape of(Shape shape, Map<String, Object> further) {
    Map<String, Object> settings = new TreeMap<>(shape.settings());
    settings.put(SETTING, true);
    settings.put(SECTION + "every", "1s");
    settings.put(SECTION + "keep", KEEP.toSeconds() + "s");
    settings.putAll(further);
    return new Shape(shape.nodes(), shape.zones(), shape.networkNanos(), settings);
  }

  /** Returns the schedule with an archive. */
  public static Schedule of(Schedule schedule) {
    return new WithArchive(schedule).draw(schedule);
  }

  private Schedule draw(Schedule schedule) {
    Map<String, Object> settings = new TreeMap<>();
    settings.put(SECTION + "base-every", random.nextInt(3) == 0 ? "24h" : "12s");
    if (random.nextInt(6) == 0) {
      settings.put(LATER, true);
      add(random.nextInt(2), ArchiveAction.SWITCH_ARCHIVE_ON, Schedule.STORM, 0);
    }
    for (int round = 0; round < schedule.rounds(); round++) {
      for (int left = random.nextInt(3); left > 0; left--) {
        add(round, oneOf(List.of(StoreFault.values())), anyLength(), random.nextInt(5) / 4);
      }
      for (int left = random.nextInt(3); left > 0; left--) {
        add(round, new AtAPause(oneOf(AT_A_PAUSE)), anyLength().dividedBy(2), 0);
      }
      if (random.nextInt(3) == 0) {
        add(round, ArchiveAction.LATE_PAUSES, Duration.ofSeconds(8), 0);
      }
      if (random.nextInt(3) == 0) {
        add(round, oneOf(OF_THE_OPERATOR), anyLength(), random.nextInt(2));
      }
    }
    if (random.nextInt(hasTransfers(schedule) ? 2 : 5) == 0) {
      Duration at = Duration.ofMillis(random.nextLong(5_000, 19_000));
      int round = random.nextInt(schedule.rounds());
      if (hasTransfers(schedule)) {
        // The last point then has messages in flight.
        add(round, at.minusMillis(2_000), new AtAPause(PaymentAction.PAYMENTS), Duration.ZERO, 0);
      }
      add(round, at, LossFault.LOSE_ALL, Duration.ZERO, 0);
    }
    for (int round = 0; round < schedule.rounds(); round++) {
      int kind = random.nextInt(12);
      if (kind < 5) {
        add(
            round,
            kind == 0 ? ArchiveAction.WIPE_ARCHIVE : ArchiveAction.DEMAND_POINT,
            Duration.ZERO,
            0);
      }
    }
    return new Schedule(
        schedule.seed(), of(schedule.shape(), settings), schedule.rounds(), List.copyOf(steps));
  }

  private Action oneOf(List<? extends Action> actions) {
    return actions.get(random.nextInt(actions.size()));
  }

  private Duration anyLength() {
    return Duration.ofMillis(Randoms.skewed(random, 500, Schedule.STORM.toMillis()));
  }

  private void add(int round, Action action, Duration lasts, int rounds) {
    add(
        round,
        Duration.ofMillis(random.nextLong(Schedule.STORM.toMillis() * 3 / 4)),
        action,
        lasts,
        rounds);
  }

  private void add(int round, Duration at, Action action, Duration lasts, int rounds) {
    steps.add(new Step(steps.size(), round, at, action, Trigger.NONE, lasts, rounds));
  }
}

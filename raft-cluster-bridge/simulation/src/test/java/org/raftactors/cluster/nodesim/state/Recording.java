package org.raftactors.cluster.nodesim.state;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.clients.BadCommand;
import org.raftactors.cluster.nodesim.clients.Flows;
import org.raftactors.cluster.nodesim.clients.MassStall;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.internal.commands.post.IdLifetime;
import org.raftactors.testkit.internal.actors.Randoms;

/**
 * Lets the leaders of a schedule record their outcomes, each with its own {@link Build}.
 *
 * <p>Five of eight runs that are not heavy use {@code StateStore.recording}, with transfers. All
 * other runs with rows use {@code UnrecordedRows}. Each process draws its own {@code Build}, which
 * has another limit for payments and other encodings of bookings and messages. It writes its name
 * and the time into each booking. During storms, a build throws after up to a fifth of its
 * commands, other than those of timers.
 *
 * <p>Most runs turn a share of the direct messages into letters ({@link Paths}).
 *
 * <p>No entry may be void. Clients also retry orders of any age, including those from before a
 * restore or a recovery. A retry must get the first answer, unless its id has outlived its time
 * ({@code RequestIds}). In a third of these runs, ids live for only a minute, and a quarter of
 * those demand that an idle cluster deletes them all. A fifth of the recording runs begin with
 * {@code UnrecordedRows}, and switch node by node in a storm ({@code Switch}).
 */
public final class Recording {

  /** The state machines come from {@code StateStore.recording} if the settings have this path. */
  public static final String SETTING = "simulation.recording";

  /** Counts the clients that have a shorter time for their ids than the nodes may have. */
  public static final String SHORT_IDS = "client with short ids";

  private static final String LIFE_OF_IDS = "raft-actors.node.client.exactly-once.id-time-to-live";

  /** The quiet time between two steps by which a pair is forgotten. */
  public static final String FORGET_AFTER = "raft-actors.background-work.forget-pairs-after";

  private static final List<String> QUIET_TIMES = List.of("400ms", "1s", "1s", "2s", "2s", "6s");

  private static final List<Integer> DIRECT_PERCENTS = List.of(30, 70, 90, 100);

  private Recording() {}

  /** Returns the quiet time, if it is so short that pairs are forgotten within a run. */
  public static Optional<Duration> quietTime(Map<String, Object> settings) {
    return Optional.ofNullable(settings.get(FORGET_AFTER))
        .map(any -> NodeConfiguration.with(settings).getDuration(FORGET_AFTER));
  }

  public static boolean isIn(Map<String, Object> settings) {
    return settings.containsKey(SETTING);
  }

  /** Tells whether {@code nodes.state} makes all schedules record. */
  public static boolean isForced() {
    return "recording".equals(System.getProperty("nodes.state"));
  }

  /** Like {@link OnDisk#addTo}, but five of eight schedules record instead. */
  public static Schedule addTo(Schedule schedule) {

    boolean records =
        System.getProperty("nodes.state") == null
            && new Randoms(schedule.seed()).of("recording").nextInt(8) < 5;
    return records ? of(schedule) : OnDisk.addTo(schedule);
  }

  /**
   * Returns the schedule with recorded transfers. A fifth of the schedules begin with {@code
   * factory}, and ids expire in a third of the others. Half of all have bad commands.
   */
  public static Schedule of(Schedule schedule) {
    // Spills need real threads, which make a run slow.
    boolean maySpill = new Randoms(schedule.seed()).of("spills").nextInt(5) == 0;
    Schedule transfers = OnDisk.withTransfers(schedule, maySpill);
    Shape shape = transfers.shape();
    Map<String, Object> settings = new TreeMap<>(shape.settings());
    settings.put(SETTING, true);
    settings.put(
        Paths.PERCENT,
        DIRECT_PERCENTS.get(
            new Randoms(schedule.seed()).of("paths").nextInt(DIRECT_PERCENTS.size())));
    settings.remove(OpenBatches.SETTING); // The ballast would fill the logs.
    RandomGenerator random = new Randoms(schedule.seed()).of("variants of recording");
    settings.put(FORGET_AFTER, QUIET_TIMES.get(random.nextInt(QUIET_TIMES.size())));
    if (random.nextInt(5) == 0) {
      settings.put(Switch.SETTING, true);
      transfers = transfers.withEarly(Upgrade.SWITCH_TO_RECORDING, random.nextInt(2), random);
    } else if (new Randoms(schedule.seed()).of("life of ids").nextInt(3) == 0) {
      settings.put(LIFE_OF_IDS, "1m");
      settings.put(Flows.SETTING, false); // A consumer may resume its queue minutes later.
    }
    Schedule recorded =
        new Schedule(
            schedule.seed(),
            new Shape(shape.nodes(), shape.zones(), shape.networkNanos(), settings),
            schedule.rounds(),
            transfers.steps());
    return MassStall.addSometimesTo(random.nextBoolean() ? BadCommand.addTo(recorded) : recorded);
  }

  /** Tells whether request ids expire within a run. */
  public static boolean idsExpire(Map<String, Object> settings) {
    return settings.containsKey(LIFE_OF_IDS);
  }

  public static Duration lifeOfIds(Map<String, Object> settings) {
    return IdLifetime.inRows(NodeConfiguration.with(settings));
  }
}

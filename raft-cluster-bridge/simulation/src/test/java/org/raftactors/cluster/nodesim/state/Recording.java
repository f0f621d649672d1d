package org.raftactors.cluster.nodesim.state;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.raftactors.cluster.nodesim.clients.Flows;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.testkit.actors.Randoms;

/** Lets the leaders of a schedule record their outcomes, each with its own {@link Build}. */
public final class Recording {

  /** The state machines come from {@code StateStore.recording} if the settings have this path. */
  public static final String SETTING = "simulation.recording";

  /** Counts the clients that have a shorter time for their ids than the nodes may have. */
  public static final String SHORT_IDS = "client with short ids";

  private static final String LIFE_OF_IDS = "raft-actors.node.client.exactly-once.id-time-to-live";

  private Recording() {}

  public static boolean isIn(Map<String, Object> settings) {
    return settings.containsKey(SETTING);
  }

  /** Tells whether {@code nodes.state} makes all schedules record. */
  public static boolean isForced() {
    return "recording".equals(System.getProperty("nodes.state"));
  }

  /** Like {@link OnDisk#addTo}, but a fifth of the schedules on the heap record instead. */
  public static Schedule addTo(Schedule schedule) {
    Schedule other = OnDisk.addTo(schedule);
    boolean records =
        System.getProperty("nodes.state") == null
            && !other.shape().settings().containsKey(StateDisk.SETTING)
            && new Randoms(schedule.seed()).of("recording").nextInt(5) == 0;
    return records ? of(schedule) : other;
  }

  /** Returns the schedule with recorded transfers. In a third of the schedules, ids expire. */
  public static Schedule of(Schedule schedule) {
    // Spills need real threads, which make a run slow.
    boolean maySpill = new Randoms(schedule.seed()).of("spills").nextInt(5) == 0;
    Schedule transfers = OnDisk.withTransfers(schedule, maySpill);
    Shape shape = transfers.shape();
    Map<String, Object> settings = new TreeMap<>(shape.settings());
    settings.put(SETTING, true);
    settings.remove(OpenBatches.SETTING); // The ballast would fill the logs.
    if (new Randoms(schedule.seed()).of("life of ids").nextInt(3) == 0) {
      settings.put(LIFE_OF_IDS, "1m");
      settings.put(Flows.SETTING, false); // A consumer may resume its queue minutes later.
    }
    return new Schedule(
        schedule.seed(),
        new Shape(shape.nodes(), shape.zones(), shape.networkNanos(), settings),
        schedule.rounds(),
        transfers.steps());
  }

  /** Tells whether request ids expire within a run. */
  public static boolean idsExpire(Map<String, Object> settings) {
    return settings.containsKey(LIFE_OF_IDS);
  }

  public static Duration lifeOfIds(Map<String, Object> settings) {
    return NodeConfiguration.with(settings).getDuration(LIFE_OF_IDS);
  }
}

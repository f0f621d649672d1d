package org.raftactors.journal.nodesim;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.raftactors.cluster.nodesim.faults.DataLoss;
import org.raftactors.cluster.nodesim.faults.DiskFault;
import org.raftactors.cluster.nodesim.faults.NetworkFault;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.faults.ReplicaFault;
import org.raftactors.cluster.nodesim.faults.SpaceFault;
import org.raftactors.cluster.nodesim.losses.LossFault;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.operator.Operator;
import org.raftactors.cluster.nodesim.operator.PartitionCall;
import org.raftactors.cluster.nodesim.resources.HeavySchedules;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Guests;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Schedule.Step;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Trigger;
import org.raftactors.cluster.nodesim.state.OnDisk;
import org.raftactors.cluster.nodesim.state.StateFault;
import org.raftactors.journal.internal.connection.JournalSettings;
import org.raftactors.testkit.internal.actors.Randoms;

/**
 * Draws the schedules for the journal.
 *
 * <p>A seed draws the usual faults and calls of the operator, and adds splits and merges to each
 * storm. Most runs use the mode {@code alone}. A sixth of the runs use the mode {@code beside}, and
 * add moves instead. Half of the runs also have processes in the mode {@code client}. Entities
 * persist events and durable states, save snapshots, delete with and without a snapshot, and move
 * between processes. Each entity deliberately runs twice at times. Projections read by persistence
 * id, by tag and by slices, with live and current queries, and resume from their stored offsets in
 * any process. Commands, the steps of deletions and the buffers of the queries are very small, so
 * that snapshots have several parts, deletions need sweeps, and pages fill up.
 *
 * <p>Two thirds of the runs also try to lose a disk, a machine, a replica or the snapshots of a
 * node, or kill processes just after a split or merge. A lost node is replaced.
 */
final class JournalSchedules {

  static final String MODE = JournalSettings.PATH + ".mode";

  /** So small that a snapshot can have several parts, and an event can be too large. */
  static final int MAX_ENTRY_BYTES = 8 << 10;

  /** Further nodes cost time, and show nothing new to the journal. */
  private static final int MOST_FOUNDERS = 5;

  private static final String MODE_OF_NODES = JournalSettings.PATH + ".mode-of-nodes";

  private static final List<Action> FAULTS =
      Stream.<Action[]>of(
              ProcessFault.values(),
              NetworkFault.values(),
              DiskFault.values(),
              SpaceFault.values(),
              new Action[] {
                StateFault.DAMAGED_STATE,
                StateFault.FULL_STATE,
                StateFault.FAILED_STATE_READ,
                StateFault.FAILED_STATE_WRITE
              })
          .flatMap(Stream::of)
          .toList();

  /** Each of these faults makes replicas build their rows and clocks again. */
  private static final List<Action> LOSSES =
      List.of(
          DataLoss.WIPED_DISK,
          DataLoss.OLDER_DISK,
          DataLoss.LOST_SNAPSHOTS,
          LossFault.LOSE_MINORITY,
          ReplicaFault.DAMAGED_REPLICA,
          StateFault.KILL_AFTER_RESHAPING);

  private static final List<Action> RESHAPING = List.of(PartitionCall.SPLIT, PartitionCall.MERGE);

  private JournalSchedules() {}

  static Schedule draw(long seed) {
    return draw(seed, Feature.parse(System.getProperty("journal.with", "")));
  }

  static Schedule draw(long seed, List<Feature> forced) {
    Schedule drawn = Crowd.sometimesInsteadOf(drawPlain(seed));
    return HeavySchedules.has(drawn) ? drawn : Feature.addTo(drawn, forced);
  }

  /** Draws faults and calls as the simulation of nodes does, and adds splits and merges. */
  static Schedule drawPlain(long seed) {
    RandomGenerator random = new Randoms(seed).of("journal");
    Schedule usual = Operator.addTo(Schedule.draw(seed, FAULTS));
    Shape shape = withJournal(usual.shape(), random);
    List<Step> steps = new ArrayList<>(usual.steps());
    for (int round = 0; round < usual.rounds(); round++) {
      for (int left = random.nextInt(1, 4); left > 0; left--) {
        Duration at = Duration.ofMillis(random.nextLong(Schedule.STORM.toMillis()));
        Action call = isAlone(shape) ? RESHAPING.get(random.nextInt(2)) : PartitionCall.MOVE;
        steps.add(new Step(steps.size(), round, at, call, Trigger.NONE, Duration.ZERO, 0));
      }
    }
    if (random.nextInt(3) > 0) {
      addLosses(steps, usual.rounds(), random);
    }
    return new Schedule(seed, shape, usual.rounds(), List.copyOf(steps));
  }

  /** A loss is left out while it could take a majority, so each storm has an attempt. */
  private static void addLosses(List<Step> steps, int rounds, RandomGenerator random) {
    for (int round = 0; round < rounds; round++) {
      Action loss = LOSSES.get(random.nextInt(LOSSES.size()));
      Duration at = Duration.ofMillis(random.nextLong(Schedule.STORM.toMillis()));
      Duration lasts = Duration.ofMillis(random.nextLong(Schedule.STORM.toMillis()));
      steps.add(new Step(steps.size(), round, at, loss, Trigger.NONE, lasts, 0));
    }
  }

  static String modeOf(Shape shape) {
    return (String) shape.settings().get(MODE_OF_NODES);
  }

  static boolean isAlone(Shape shape) {
    return modeOf(shape).equals("alone");
  }

  /** The settings of a shape are those of the mode client. A machine replaces that mode. */
  static Shape withJournal(Shape shape, RandomGenerator random) {
    Map<String, Object> settings = new TreeMap<>(shape.settings());
    settings.remove(SecondLedger.SETTING);
    ConfigFactory.parseResources("raft-persistence-plugins.conf")
        .entrySet()
        .forEach(each -> settings.put(each.getKey(), each.getValue().unwrapped()));
    // A simulated process gets its network only after its actor system has started.
    settings.put(JournalSettings.PATH + ".start-with-actor-system", false);
    // The projections pause while entities delete, and must then get all remaining events.
    settings.put(JournalSettings.PATH + ".query.skip-deleted-events", true);
    CopyingAdapter.addTo(settings);
    settings.put(MODE, "client");
    settings.put(MODE_OF_NODES, random.nextInt(6) == 0 ? "beside" : "alone");
    settings.put(JournalSettings.PATH + ".partitions-beside", random.nextInt(1, 4));
    settings.put(JournalSettings.PATH + ".deadline", random.nextBoolean() ? "2s" : "20s");
    settings.put(JournalSettings.MAX_ENTRY_BYTES, MAX_ENTRY_BYTES);
    settings.put(Contenders.PATH + ".heartbeat-timeout", "6s");
    settings.put(Contenders.PATH + ".heartbeat-interval", "1s");
    if (random.nextInt(20) == 0 && shape.nodes() <= 3) {
      settings.put("raft-actors.node.partitions", 16);
    }
    if (settings.get(MODE_OF_NODES).equals("beside")) {
      // Cluster Sharding is on this class path, so a node forms a cluster only if it is told to.
      settings.putIfAbsent("raft-actors.node.form-cluster", !NodeConfiguration.isGuest(settings));
    }
    int nodes = Math.min(shape.nodes(), MOST_FOUNDERS);
    Shape onDisk = OnDisk.of(new Shape(nodes, shape.zones(), shape.networkNanos(), settings));
    // raft-persistence.conf makes each node a guest.
    return isAlone(onDisk) ? Guests.of(onDisk, random.nextInt(3) == 0) : onDisk;
  }
}

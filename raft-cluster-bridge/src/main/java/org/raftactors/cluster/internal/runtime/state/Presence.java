package org.raftactors.cluster.internal.runtime.state;

import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.MoveWatch;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.support.disk.DiskVerdict;
import org.raftactors.core.membership.ReplicaId;

/**
 * Silence of the other nodes, as this one hears them: advice, which decides about no quorum. Time
 * is counted by this node's own intervals, so a process that stood still does not take the others
 * for silent. Nothing of it is durable: after a start, all count as just heard. For any thread.
 *
 * <p>This class decides about the liveness of nodes, from their hellos, their links and Pekko's
 * membership. Hellos suffice alone. A new verdict of Pekko, or a lost link, raises an <b>alarm</b>
 * without a wait for missed hellos: the sleeping followers of that node wake up and check their
 * leaders. A leader that answers stays in office.
 *
 * <p>While Pekko finds a node unreachable, down or leaving, that node is the last choice for new
 * replicas, and for clients that look for a leader. A pause of a second can cause that verdict, so
 * it does not make the node absent, unless the node has announced its stop. The verdict lapses if
 * the hellos contradict it for long, because Pekko keeps the last verdicts of a dead member until
 * somebody downs that member.
 *
 * <h2>When a leader is lost or stops</h2>
 *
 * <p>A node with more than 64 replicas awake waits twice as long for the answer to a probe of
 * {@code LeaderProbe}. Sleeping partitions wake at the pace of {@code wakes-per-second}, or at once
 * for a request.
 *
 * <p>A node that leaves the Pekko cluster counts as stopping from then on. A stopping node spreads
 * its leaderships over the other voters. A successor that lags is passed over.
 *
 * <p>When a replica learns of a new leader, it tells the waiting requests on its node, which retry
 * at once. A caller without a replica of the partition finds the leader by retries with a back-off.
 */
public final class Presence {

  /** A sign that a node is gone. */
  public enum Sign {
    LOST_LINK("it has closed its replication link"),
    VERDICT("Pekko reports it as unreachable or down"),
    MISSED_HELLOS("its hellos are missing");

    private final String text;

    Sign(String text) {
      this.text = text;
    }

    /** Returns the sign as a clause about the node. */
    public String text() {
      return text;
    }
  }

  /** Intervals without a hello after which a node counts as absent; some are lost, or rare. */
  public static final int MISSED_HELLOS = 6;

  /** The same for a stopping node that Pekko suspects: a single hello at rest is overdue. */
  private static final int MISSED_IF_LEAVING = 4;

  /** Intervals for which all nodes must hear a node well before Pekko's verdict on it lapses. */
  private static final int VERDICT_LAPSES = 20;

  /**
   * Intervals before a replica of the system partition can be lost. A node whose own is damaged
   * hears late of the successor, which must not be given up meanwhile.
   */
  private static final int SYSTEM_GRACE = 20;

  /**
   * State of a node: interval of its last hello, their number, and since when its replicas are
   * damaged.
   */
  private record Heard(long at, long hellos, Map<PartitionId, Long> damagedSince) {}

  private record Objection(long at, String text) {}

  /** Time for which an objection is told: the node may have ended because of it. */
  private static final Duration OBJECTIONS = Duration.ofMinutes(10);

  /** The last interval in which a node was silent or its disk broken, and for how long by then. */
  private record Absence(long at, Duration length) {}

  /** The longest time for which a majority that has returned waits for its other voters. */
  private static final Duration RETURN_GRACE = Duration.ofSeconds(30);

  private final NodeId self;
  private final Duration interval;
  private final Map<NodeId, Heard> heard = new ConcurrentHashMap<>();
  private final Map<NodeId, Objection> objections = new ConcurrentHashMap<>();
  private final AtomicLong intervals = new AtomicLong();
  private final AtomicLong runs = new AtomicLong();
  private final IgnoredNodes ignored = new IgnoredNodes(intervals::get);
  private final Announcements announcements = new Announcements(this::elapsed);
  private final Conditions conditions = new Conditions(this::elapsed);
  private final Connections connections;
  private final Map<NodeId, Absence> absences = new ConcurrentHashMap<>();

  /** For each node that Pekko suspects, the last interval in which that verdict may have held. */
  private final Map<NodeId, Long> plausibleAt = new ConcurrentHashMap<>();

  private final Map<NodeId, BooleanSupplier> linkIsLost = new ConcurrentHashMap<>();

  // Only the node's actor uses these three collections.
  private final Set<NodeId> withLostLinks = new HashSet<>();
  private final Map<NodeId, Sign> alarms = new TreeMap<>();
  private final Set<NodeId> withdrawn = new HashSet<>();

  private volatile Set<NodeId> suspected = Set.of();
  private volatile Optional<ClusterMap> followed = Optional.empty();

  Presence(NodeId self, Duration interval, LongSupplier nanos) {
    this.self = self;
    this.interval = interval;
    this.connections =
        new Connections(self, this::isPresent, conditions::isStopping, interval, nanos);
  }

  /** The node that hears the others. */
  public NodeId self() {
    return self;
  }

  private Duration elapsed() {
    return interval.multipliedBy(intervals.get());
  }

  /** The named applications of the nodes. */
  public Announcements announcements() {
    return announcements;
  }

  /** What the nodes have told about their disks and their stops. */
  public Conditions conditions() {
    return conditions;
  }

  /** The quality of the network between the nodes. */
  public Connections connections() {
    return connections;
  }

  /** An interval is over. Called by one thread. */
  public void tick() {
    long now = intervals.incrementAndGet();
    for (NodeId node : heard.keySet()) {
      if (!hasLostLink(node)) {
        withLostLinks.remove(node);
      } else if (withLostLinks.add(node)) {
        alarms.put(node, Sign.LOST_LINK);
      }
      Duration length = absence(node);
      if (!length.isZero()) {
        absences.put(node, new Absence(now, length));
      }
    }
  }

  /** These nodes belong to the cluster. Those that are new count as just heard. */
  void expect(Stream<NodeId> nodes) {
    Heard now = new Heard(intervals.get(), 0, Map.of());
    nodes.forEach(node -> heard.putIfAbsent(node, now));
  }

  /**
   * A node said hello, or this one looked after itself.
   *
   * @param damaged partitions whose replicas there are damaged
   */
  public synchronized void heard(NodeId node, List<Long> damaged) {
    Heard before = heard.get(node);
    Map<PartitionId, Long> since = new TreeMap<>();
    for (long id : damaged) {
      PartitionId partition = new PartitionId(id);
      Long known = before == null ? null : before.damagedSince().get(partition);
      since.put(partition, known == null ? intervals.get() : known);
    }
    heard.put(
        node, new Heard(intervals.get(), hellos(node) + 1, Collections.unmodifiableMap(since)));
    objections.remove(node);
  }

  /**
   * The map has changed. Reports of damage name no replica, so those about one that was replaced
   * must not count against its successor on the same node.
   */
  synchronized void mapChanged(ClusterMap old, ClusterMap map) {
    followed = Optional.of(map);
    announcements.follow(map);
    heard.replaceAll(
        (node, last) -> {
          Map<PartitionId, Long> since = new TreeMap<>(last.damagedSince());
          since.keySet().removeIf(id -> !replica(old, id, node).equals(replica(map, id, node)));
          return new Heard(last.at(), last.hellos(), Collections.unmodifiableMap(since));
        });
  }

  private static Optional<ReplicaId> replica(ClusterMap map, PartitionId id, NodeId node) {
    return Optional.ofNullable(map.partition(id))
        .map(partition -> partition.replicaOn(node))
        .map(MappedReplica::id);
  }

  /** A process of another node is heard for the first time. */
  public void newRun() {
    runs.incrementAndGet();
  }

  /** Number of processes of other nodes that were heard. */
  long runs() {
    return runs.get();
  }

  /** Pekko's cluster finds these nodes unreachable, or on their way out. */
  public void suspect(Set<NodeId> nodes) {
    long now = intervals.get();
    plausibleAt.keySet().retainAll(nodes);
    Set<NodeId> plausible = new HashSet<>();
    for (NodeId node : nodes) {
      long at = plausibleAt.merge(node, now, (old, same) -> isHeardByAll(node) ? old : now);
      if (now - at < VERDICT_LAPSES) {
        plausible.add(node);
      }
    }
    suspected = Set.copyOf(plausible);
  }

  /** Pekko has just reported the present process of a node as unreachable, down or removed. */
  public void reportedGone(NodeId node) {
    plausibleAt.put(node, intervals.get()); // Hellos have overruled only the earlier verdicts.
    suspected = Set.copyOf(Stream.concat(suspected.stream(), Stream.of(node)).toList());
    alarms.put(node, Sign.VERDICT);
  }

  /** Pekko has just reported the present process of a node as reachable again. */
  public void reportedBack(NodeId node) {
    withdrawn.add(node);
  }

  /** Notes the replication link to the process of a node that has just said hello. */
  public void linked(NodeId node, BooleanSupplier isLost) {
    linkIsLost.put(node, isLost);
  }

  /** Tells whether the process of a node has just closed its link, and so has probably ended. */
  public boolean hasLostLink(NodeId node) {
    return linkIsLost.getOrDefault(node, () -> false).getAsBoolean();
  }

  /** Returns the nodes with a new alarm. */
  public Map<NodeId, Sign> takeAlarms() {
    Map<NodeId, Sign> taken = new TreeMap<>(alarms);
    alarms.clear();
    return taken;
  }

  /** Returns the nodes whose alarms have just turned out to be false. */
  public Set<NodeId> takeWithdrawnAlarms() {
    Set<NodeId> taken = Set.copyOf(withdrawn);
    withdrawn.clear();
    return taken;
  }

  private boolean isHeardByAll(NodeId node) {
    return connections.count(node) >= 0
        && heard.keySet().stream()
            .allMatch(other -> !isPresent(other) || connections.areConnected(node, other));
  }

  /** Tells whether Pekko's cluster suspects a node, which may still be heard here. */
  boolean isSuspected(NodeId node) {
    return suspected.contains(node);
  }

  /** Number of hellos that have come from a node. */
  public long hellos(NodeId node) {
    Heard last = heard.get(node);
    return last == null ? 0 : last.hellos();
  }

  /** Notes what is wrong with the last hello of a node, unless that is a stranger. */
  public void objected(String name, String text) {
    heard.keySet().stream()
        .filter(node -> node.value().equals(name))
        .forEach(node -> objections.put(node, new Objection(intervals.get(), text)));
  }

  /** The nodes that are heard, but not listened to. */
  public IgnoredNodes ignored() {
    return ignored;
  }

  /** The recent objection to the last hello of a node; empty if there is none. */
  public String objection(NodeId node) {
    Objection last = objections.get(node);
    return last == null
            || interval.multipliedBy(intervals.get() - last.at()).compareTo(OBJECTIONS) > 0
        ? ""
        : last.text();
  }

  /** Tells whether a node was heard not long ago. */
  public boolean isPresent(NodeId node) {
    boolean isLeaving = isSuspected(node) && conditions.isStopping(node);
    return node.equals(self)
        || silentIntervals(node) <= (isLeaving ? MISSED_IF_LEAVING : MISSED_HELLOS);
  }

  /** Time since the last hello of a node; since this one knows it, if it was never heard. */
  public Duration silence(NodeId node) {
    return node.equals(self) ? Duration.ZERO : interval.multipliedBy(silentIntervals(node));
  }

  /**
   * Time for which a replica has been damaged or without its application, its disk broken, or its
   * node silent.
   */
  public Duration outage(PartitionId partition, NodeId node) {
    Heard last = heard.get(node);
    Long since = last == null ? null : last.damagedSince().get(partition);
    Duration damage =
        since == null ? Duration.ZERO : interval.multipliedBy(Math.max(0, intervals.get() - since));
    if (announcements.lacks(node, partition)) {
      damage = announcements.unchangedFor(node);
    }
    return Collections.max(List.of(damage, absence(node)));
  }

  private Duration absence(NodeId node) {
    // The gap between two hellos is no outage, even if it is longer than repair-after.
    Duration silence = isPresent(node) ? Duration.ZERO : silence(node);
    Duration broken =
        conditions.disk(node).isBroken() ? conditions.troubleTime(node) : Duration.ZERO;
    return Collections.max(List.of(broken, silence));
  }

  /** Tells whether a node that counted as lost has just begun to work again. */
  public boolean hasJustReturned(NodeId node, Duration repairAfter) {
    Absence last = absences.get(node);
    Duration grace = Collections.min(List.of(repairAfter, RETURN_GRACE));
    return last != null
        && last.length().compareTo(repairAfter) >= 0
        && interval.multipliedBy(intervals.get() - last.at()).compareTo(grace) < 0
        && absence(node).isZero();
  }

  /** Nodes that have failed together return at about the same time, and then need no copies. */
  private boolean hasJustRegainedMajority(PartitionId id, Duration repairAfter) {
    List<NodeId> voters =
        followed.map(map -> map.partition(id)).stream()
            .flatMap(partition -> partition.replicas().stream())
            .filter(replica -> replica.role() == ReplicaRole.VOTER)
            .map(MappedReplica::node)
            .toList();
    long working = voters.stream().filter(node -> absence(node).isZero()).count();
    long returned = voters.stream().filter(node -> hasJustReturned(node, repairAfter)).count();
    return 2 * working > voters.size() && 2 * (working - returned) <= voters.size();
  }

  /** Tells whether a node is heard, and its replica of a partition is known to have no trouble. */
  public boolean works(PartitionId partition, NodeId node) {
    return isPresent(node) && hasNoKnownTrouble(partition, node);
  }

  /**
   * Tells whether a replica works and has a good connection to a leader on some node. A cut may
   * hide the replica's node from this node, and then the word of the leader's node counts.
   */
  boolean worksFor(NodeId leader, PartitionId partition, NodeId node) {
    return (isPresent(node) || connections.isListed(node, leader))
        && connections.areConnected(leader, node)
        && hasNoKnownTrouble(partition, node);
  }

  private boolean hasNoKnownTrouble(PartitionId partition, NodeId node) {
    return conditions.disk(node).stores()
        && !damaged(node).contains(partition)
        && !announcements.lacks(node, partition);
  }

  /** The partitions whose replicas on a node are damaged. */
  public Set<PartitionId> damaged(NodeId node) {
    Heard last = heard.get(node);
    return last == null ? Set.of() : last.damagedSince().keySet();
  }

  /** The part of it that a planner goes by. */
  public Planner.Sight sight(Duration repairAfter) {
    return new Planner.Sight() {
      @Override
      public boolean isPresent(NodeId node) {
        return Presence.this.isPresent(node);
      }

      @Override
      public boolean isSuspected(NodeId node) {
        return Presence.this.isSuspected(node) || disk(node).isSlow();
      }

      @Override
      public boolean areConnected(NodeId one, NodeId other) {
        return connections.areConnected(one, other);
      }

      @Override
      public DiskVerdict disk(NodeId node) {
        return conditions.disk(node);
      }

      @Override
      public boolean staysFull(NodeId node) {
        return disk(node) == DiskVerdict.FULL
            && isPresent(node)
            && conditions.troubleTime(node).compareTo(repairAfter) >= 0;
      }

      @Override
      public boolean hangsBriefly(NodeId node) {
        return disk(node) == DiskVerdict.HANGING
            && conditions.troubleTime(node).compareTo(MoveWatch.STALL) < 0;
      }

      @Override
      public long room(NodeId node) {
        return disk(node) == DiskVerdict.FULL && isPresent(node) ? 0 : Long.MAX_VALUE;
      }

      @Override
      public boolean isStopping(NodeId node) {
        return conditions.isStopping(node);
      }

      @Override
      public boolean lacks(PartitionId partition, NodeId node) {
        return announcements.lacks(node, partition);
      }

      @Override
      public boolean isLost(PartitionId partition, MappedReplica replica) {
        Duration outage = outage(partition, replica.node());
        return outage.compareTo(repairAfter) >= 0
            && (!partition.equals(ClusterMap.SYSTEM) || outage.dividedBy(interval) >= SYSTEM_GRACE)
            && (absence(replica.node()).isZero()
                || !hasJustRegainedMajority(partition, repairAfter));
      }
    };
  }

  private long silentIntervals(NodeId node) {
    Heard last = heard.get(node);
    return intervals.get() - (last == null ? 0 : last.at());
  }
}

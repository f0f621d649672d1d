package org.raftactors.cluster.internal.runtime.state;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.RestoredAt;
import org.raftactors.cluster.internal.map.rollback.StoredReplica;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.RestoreHold;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.support.formation.PekkoCluster.Listed;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.util.KeySpace;

/** State of the node, as its actor shows it to other threads. */
public final class NodeState {

  /**
   * A replica that runs on this node.
   *
   * @param id its id
   * @param actor its actor
   */
  public record Replica(ReplicaId id, ActorRef<RaftPartition.Command> actor) {}

  /** A map, and what many ask of it. */
  private record Known(
      ClusterMap map, KeySpace keys, List<PartitionId> keyed, List<NodeId> holders) {

    static Known of(ClusterMap map) {
      return new Known(
          map,
          new KeySpace(map.initialPartitions()),
          map.partitions().all().stream()
              .filter(each -> each.range().isPresent())
              .map(MappedPartition::id)
              .toList(),
          Whereabouts.holders(map));
    }
  }

  /** Version of the map that is only configured: any other one counts more. */
  private static final long UNDECIDED = -1;

  private static final int MOST_NAMED = 32;

  private final List<String> doubtfulSettings = new CopyOnWriteArrayList<>();
  private volatile Known known;

  /** The newest map as it was given, without the places that {@link Whereabouts} put into it. */
  private volatile ClusterMap decided;

  /** A map from another node, while it is newer than the own one. */
  private volatile @Nullable ClusterMap borrowed;

  private final MapLag lag = new MapLag();
  private final MapListeners listeners;
  private final MapListeners borrowings;
  private final CompletableFuture<String> started = new CompletableFuture<>();
  private final CompletableFuture<Done> stopped = new CompletableFuture<>();
  private final CompletableFuture<NodeRefusal> refused = new CompletableFuture<>();
  private final CompletableFuture<Done> released = new CompletableFuture<>();
  private final CompletableFuture<Done> leaving = new CompletableFuture<>();
  private final Presence presence;
  private final LevelGate levels;
  private volatile Map<Long, RestoredAt> restored = Map.of();
  private final Founders founders = new Founders();
  private final int eagerPartitions;
  private final DeferredReplicas deferred = new DeferredReplicas(this);
  private final Arrivals arrivals = new Arrivals();
  private final Steering steering = new Steering();
  private final NavigableSet<StoredReplica> stored = new ConcurrentSkipListSet<>();
  private final Set<NodeId> notedAsLeaving = ConcurrentHashMap.newKeySet();
  private volatile Map<PartitionId, Replica> replicas = Map.of();
  private volatile Optional<Whereabouts> whereabouts = Optional.empty();
  private final Standstill standstill;
  private volatile String clusterId = "";
  private volatile List<String> earlierClusters = List.of();
  private volatile boolean uneven;
  private volatile boolean even;
  private volatile boolean removed;
  private volatile boolean stopping;
  private volatile boolean created;
  private volatile String waitsFor = "";
  private volatile List<NodeId> apart = List.of();
  private volatile boolean outnumbered;
  private volatile Optional<Listed> clientWithNodeRole = Optional.empty();
  private final Map<String, String> lost = new ConcurrentHashMap<>();
  private volatile Map<PartitionId, ActorRef<RaftPartition.Command>> partitions = Map.of();
  private volatile @Nullable ActorPath parentOfReplicas;

  /**
   * Of a node that has not started.
   *
   * @param settings name the cluster's initial nodes and partitions
   * @param process supplies the clocks
   */
  public NodeState(NodeSettings settings, ProcessEnvironment process) {
    ClusterMap map =
        ClusterMap.provisional(settings.partitions(), settings.roster(), settings.self());
    this.known = Known.of(map.withVersion(UNDECIDED));
    this.decided = known.map();
    this.borrowings = new MapListeners(known.map());
    this.listeners = new MapListeners(known.map());
    this.eagerPartitions = settings.eagerPartitions();
    this.levels = new LevelGate(settings.self());
    this.standstill = new Standstill(process::nanoTime, process::currentTimeMillis);
    this.presence = new Presence(settings.self(), settings.helloInterval(), process::nanoTime);
  }

  /**
   * The map that this node goes by. Until the node knows its cluster, it is as the settings say,
   * and the stores have no ids.
   */
  public ClusterMap map() {
    return known.map();
  }

  /** The partitions that keys are spread over, by id. */
  public List<PartitionId> keyedPartitions() {
    return known.keyed();
  }

  /** The error for an id that no partition has. */
  public IllegalArgumentException noSuchPartition(PartitionId id) {
    List<PartitionId> all = keyedPartitions();
    return new IllegalArgumentException(
        "partition "
            + id
            + " is none of "
            + (all.size() <= MOST_NAMED ? all : all.get(0) + " to " + all.get(all.size() - 1)));
  }

  /** The key space of the cluster; until {@link #isMapped} it is as the settings say. */
  public KeySpace keys() {
    return known.keys();
  }

  /** The partition that a key belongs to, by the map of this moment. */
  public MappedPartition partitionOf(String key) {
    Known now = known;
    return now.map().partitions().at(now.keys().position(key));
  }

  /** The nodes that hold voters. */
  public List<NodeId> holders() {
    return known.holders();
  }

  /** Tells whether the node knows its cluster, and so where keys belong. */
  public boolean isMapped() {
    return known.map().version() > UNDECIDED;
  }

  /** Persistence ids of the replicas that have data on this node, whether they run or not. */
  public Set<String> persistenceIds() {
    String cluster = clusterId;
    Set<String> ids = new HashSet<>();
    stored.forEach(replica -> ids.add(replica.persistenceId(cluster)));
    return ids;
  }

  /** The replicas that have data on this node, or are about to. Changed by one thread. */
  public NavigableSet<StoredReplica> stored() {
    return stored;
  }

  /** The nodes that are leaving according to this node's durable notes. Changed by one thread. */
  public Set<NodeId> notedAsLeaving() {
    return notedAsLeaving;
  }

  public Founders founders() {
    return founders;
  }

  /** The cluster has become active on this node in this run. */
  public void markCreated() {
    created = true;
  }

  /** Tells whether the cluster has become active on this node in this run. */
  public boolean wasCreated() {
    return created;
  }

  /** Tells whether no replica of the cluster can ever have run on this node. */
  public boolean isUnused() {
    return created && stored.isEmpty();
  }

  /** The id of the node's cluster; empty until it {@linkplain #isMapped knows it}. */
  public String clusterId() {
    return clusterId;
  }

  /** The node belongs to a cluster. */
  public void belongsTo(String cluster) {
    clusterId = cluster;
  }

  /** The ids of the clusters whose place this one has taken by recoveries. */
  public List<String> earlierClusters() {
    return earlierClusters;
  }

  public void supersedes(List<String> clusters) {
    earlierClusters = clusters;
  }

  /** Tells whether a restore or a recovery has made the cluster, so that it needs an audit. */
  public boolean mayBeUneven() {
    return uneven;
  }

  /** Tells whether this node must attempt no call. That is so until it knows its cluster, too. */
  public boolean holdsCalls() {
    return !isMapped() || hold(routingMap()).holdsCalls();
  }

  /** Returns what a restore or a recovery holds back by a map. */
  public RestoreHold hold(ClusterMap map) {
    return new RestoreHold(uneven ? clusterId : "", map);
  }

  /** Tells whether this node knows its cluster, and that cluster must not act outside itself. */
  public boolean isHeld() {
    return hold(routingMap()).holdsWork();
  }

  /** Completes when the node knows its cluster, and that cluster is not held. */
  public CompletableFuture<Done> released() {
    return released;
  }

  private void releaseIfDue() {
    if (isMapped() && !isHeld()) {
      released.complete(Done.getInstance());
    }
  }

  /** Tells whether the cluster is known to be even, as {@code NodeRecord.beganEven} defines it. */
  public boolean isEven() {
    return even;
  }

  public void markEven() {
    even = true;
  }

  public void markUneven() {
    uneven = true;
  }

  /**
   * Goes by a map from now on, unless it knows a newer one. After a start, older ones come first:
   * meanwhile the nodes and the system partition are where they were known to be last.
   */
  public synchronized void follow(ClusterMap map) {
    if (map.version() > known.map().version()) {
      ClusterMap next = whereabouts.map(map::with).orElse(map);
      presence.expect(next.nodes().stream().map(MappedNode::id));
      presence.mapChanged(known.map(), next);
      decided = map;
      known = Known.of(next);
      ClusterMap lent = borrowed;
      if (lent != null && lent.version() <= map.version()) {
        borrowed = null;
      }
      listeners.changed(next);
      releaseIfDue();
    }
  }

  /**
   * The map that clients send their requests by; it may have come from another node. No replica is
   * created or deleted by that map, since a recovery expects such changes in this node's own log.
   */
  public ClusterMap routingMap() {
    ClusterMap lent = borrowed;
    return lent != null ? lent : known.map();
  }

  /** Tells whether only another node's map has a partition. Its leader work cannot run here. */
  public boolean isBorrowed(PartitionId id) {
    return routingMap().partition(id) != null && map().partition(id) == null;
  }

  /** Routes by a map that another node has sent. Returns false if it is no newer one. */
  synchronized boolean borrow(ClusterMap map) {
    boolean isNewer = map.version() > routingMap().version();
    if (isNewer) {
      borrowed = whereabouts.map(map::with).orElse(map);
      borrowings.changed(routingMap());
      releaseIfDue();
    }
    return isNewer;
  }

  /** Listeners for the maps that come from other nodes. */
  MapListeners borrowings() {
    return borrowings;
  }

  ClusterMap decided() {
    return decided;
  }

  /** The signs that the cluster has a newer map than this node. */
  public MapLag lag() {
    return lag;
  }

  /** Returns the whereabouts that this node has stored or was told, if its map is older. */
  public Optional<Whereabouts> newerWhereabouts() {
    return whereabouts.filter(kept -> kept.version() > map().version());
  }

  /** Returns the version of the newest map whose nodes this node knows. */
  public long newestVersion() {
    return newerWhereabouts().map(Whereabouts::version).orElse(map().version());
  }

  /** Goes by these from now on where the map is older, unless it knows newer ones. */
  public synchronized void follow(Whereabouts newest) {
    if (whereabouts.isPresent() && whereabouts.get().version() >= newest.version()) {
      return;
    }
    whereabouts = Optional.of(newest);
    ClusterMap lent = borrowed;
    borrowed = lent == null ? null : lent.with(newest);
    if (known.map().version() > UNDECIDED) {
      known = Known.of(known.map().with(newest));
    }
  }

  /**
   * Adds a listener for the maps that the node goes by.
   *
   * @param executor runs it
   * @param action gets the old map and the new one, in order
   */
  public void listen(Executor executor, BiConsumer<ClusterMap, ClusterMap> action) {
    listeners.add(executor, action);
  }

  /** The cluster id, once the partitions run; fails with the reason if they never will. */
  public CompletableFuture<String> started() {
    return started;
  }

  /** Completes when this process begins to leave its Pekko cluster, which will end it. */
  public CompletableFuture<Done> leaving() {
    return leaving;
  }

  /** Completes when partitions and actor have stopped. */
  public CompletableFuture<Done> stopped() {
    return stopped;
  }

  /** The reason why the node must not take part, if it is found out that it must not. */
  public CompletableFuture<NodeRefusal> refused() {
    return refused;
  }

  /** Returns the refusal, if there has been one by now. */
  public Optional<NodeRefusal> refusal() {
    return Optional.ofNullable(refused.getNow(null));
  }

  /** Tells whether the node has left its cluster, or a recovery has fenced it. */
  public boolean isRemoved() {
    return removed;
  }

  /** The node runs on until it has stored its removal, and is refused only then. */
  public void markRemoved() {
    removed = true;
  }

  /** Tells whether a stop has begun. The replicas may serve for some time after that. */
  public boolean isStopping() {
    return stopping;
  }

  /** A stop begins, which cannot be called off. */
  public void markStopping() {
    stopping = true;
  }

  /** The reason why the replicas have not started yet, empty if it is just a matter of time. */
  public String waitsFor() {
    return waitsFor;
  }

  public void waitFor(String reason) {
    waitsFor = reason;
  }

  /** The nodes that have been in another Pekko cluster than this node for some time. */
  public List<NodeId> apart() {
    return apart;
  }

  /** Tells whether the nodes that are apart have a larger Pekko cluster than this node. */
  public boolean isOutnumbered() {
    return outnumbered;
  }

  /** Returns the latest client that has had the role of a node. It may have left since. */
  public Optional<Listed> clientWithNodeRole() {
    return clientWithNodeRole;
  }

  void showClientWithNodeRole(Listed client) {
    clientWithNodeRole = Optional.of(client);
  }

  public void showApart(List<NodeId> nodes, boolean areMore) {
    apart = nodes;
    outnumbered = areMore;
  }

  /** The format levels that the nodes read. */
  public LevelGate levels() {
    return levels;
  }

  /** Notes the states that a backup has brought. Called at each start, before any replica runs. */
  public void restoredAt(Map<Long, RestoredAt> positions) {
    restored = Map.copyOf(positions);
  }

  boolean wasRestoredWithExactlyOnceState(PartitionId partition) {
    RestoredAt at = restored.get(partition.value());
    return at != null && at.hosted();
  }

  /** Tells whether the cluster has too many partitions to start, or to ask, all of them. */
  public boolean isLarge() {
    return map().partitions().all().size() > eagerPartitions;
  }

  /** The replicas that start when they are needed. */
  public DeferredReplicas deferred() {
    return deferred;
  }

  public Arrivals arrivals() {
    return arrivals;
  }

  public Steering steering() {
    return steering;
  }

  /**
   * Tells whether a node has good connections to a working majority of a partition's voters. The
   * health of a voter that this node does not hear may be outdated, so such a voter counts only
   * while this node has no majority itself.
   */
  public boolean hasConnectedMajority(PartitionStatus own, NodeId node) {
    PartitionId id = own.partition();
    List<NodeId> voters = votersOf(own);
    boolean isServed = isMajority(voters, each -> presence.worksFor(presence.self(), id, each));
    return isMajority(
        voters,
        each -> presence.worksFor(node, id, each) && (!isServed || presence.isPresent(each)));
  }

  private static boolean isMajority(List<NodeId> voters, Predicate<NodeId> counts) {
    return 2 * voters.stream().filter(counts).count() > voters.size();
  }

  /**
   * Returns the nodes of the voters that a replica's log has. The roles in the map are those after
   * an open move, which may have to wait for long.
   */
  public List<NodeId> votersOf(PartitionStatus own) {
    return Stream.ofNullable(routingMap().partition(own.partition()))
        .flatMap(partition -> partition.replicas().stream())
        .filter(replica -> own.voters().contains(replica.id()))
        .map(MappedReplica::node)
        .toList();
  }

  /** The nodes that are heard. */
  public Presence presence() {
    return presence;
  }

  /** Learns of the node's actor, before that spawns any replica. */
  public void runsIn(ActorRef<?> nodeActor) {
    parentOfReplicas = nodeActor.path();
  }

  /**
   * Tells whether the node has spawned a replica, even if {@link #replica} does not show it yet.
   */
  public boolean hasSpawned(ActorRef<RaftPartition.Command> replica) {
    return replica.path().parent().equals(parentOfReplicas);
  }

  /** The replica of a partition on this node, also of the system partition; empty if none runs. */
  public Optional<ActorRef<RaftPartition.Command>> replica(PartitionId partition) {
    return Optional.ofNullable(replicas.get(partition)).map(Replica::actor);
  }

  /** Actors of all replicas that run on this node, that of the system partition among them. */
  public Map<PartitionId, ActorRef<RaftPartition.Command>> actors() {
    Map<PartitionId, ActorRef<RaftPartition.Command>> actors = new HashMap<>();
    replicas.forEach((partition, replica) -> actors.put(partition, replica.actor()));
    return actors;
  }

  /** All replicas that run on this node, that of the system partition among them. */
  public Map<PartitionId, Replica> replicas() {
    return replicas;
  }

  /** Tells whether replicas may promise anything. */
  public Standstill standstill() {
    return standstill;
  }

  /** The replicas on this node. */
  public Map<PartitionId, ActorRef<RaftPartition.Command>> partitions() {
    return partitions;
  }

  /**
   * The reason why a replica on this node must not take part: its journal is lost; empty if it is
   * not.
   */
  public Optional<String> lost(String persistenceId) {
    return Optional.ofNullable(lost.get(persistenceId));
  }

  /** To be called before the replica starts. */
  public void lose(String persistenceId, String reason) {
    lost.put(persistenceId, reason);
  }

  /** Shows the replicas that run, that of the system partition among them. */
  public void show(Map<PartitionId, Replica> running) {
    Map<PartitionId, ActorRef<RaftPartition.Command>> others = new HashMap<>();
    running.forEach((partition, replica) -> others.put(partition, replica.actor()));
    others.remove(ClusterMap.SYSTEM);
    // Map.copyOf probes linearly: two runs of consecutive ids cost thousands of steps per lookup.
    replicas = Collections.unmodifiableMap(new HashMap<>(running));
    partitions = Collections.unmodifiableMap(others);
  }

  /** The warnings about the settings that the node has logged at its start. */
  public List<String> doubtfulSettings() {
    return doubtfulSettings;
  }
}

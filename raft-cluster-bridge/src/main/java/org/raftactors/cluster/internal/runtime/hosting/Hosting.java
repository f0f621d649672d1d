package org.raftactors.cluster.internal.runtime.hosting;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.bootstrap.RestoredAt;
import org.raftactors.cluster.internal.map.rollback.StoredReplica;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Genesis;
import org.raftactors.cluster.internal.map.system.InitialKeys;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.ReplicaRefs;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.lookup.ReplicaLookup;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.requests.StartReplica;
import org.slf4j.event.Level;

/**
 * The replicas on this node: children of its actor. Each that has a journal here runs until the
 * cluster's map says that it has left; the map adds new ones. {@link #follow} compares them, and
 * may be called at any time, and again. It keeps nothing durable: after a crash, the journals and
 * the map say the same again.
 *
 * <p>A replica that has left is stopped first, then its data is deleted but for a mark that it has
 * ended. A map that is older than a replica says nothing about it.
 *
 * <p>The child of a split starts when the map has it and its parent here is past the split, see
 * {@link Children}. No message from another node ever creates a replica.
 *
 * <p>The system partition, which decides on the map, is one of them, but nobody waits for it: the
 * others start, vote and serve by what is here, also while most nodes run a release without a
 * system partition.
 */
public final class Hosting {

  /** A replica that runs, or is about to stop. */
  private record Hosted(ReplicaId id, ActorRef<RaftPartition.Command> actor, boolean stopping) {}

  private final ActorContext<NodeCommand> context;
  private final NodeId self;
  private final PartitionSpawner spawner;
  private final SystemSpawner systemSpawner;
  private final ReplicaEnding ending;
  private final Deletions deletions;
  private final Children children;
  private final MergeWatch merges;
  private final ReplicaRefs refs;
  private final BackgroundStarts starts;
  private final Sleepers sleepers;
  private final Predecessors predecessors;
  private final Duration interval;
  private final NodeState state;
  private final Map<PartitionId, Hosted> running = new HashMap<>();

  private final NavigableSet<StoredReplica> stored;

  private @Nullable NodeRecord cluster;
  private Map<Long, RestoredAt> positions = Map.of();

  /** Replicas that had a journal when the node started. */
  private Set<StoredReplica> withJournal = Set.of();

  /** Replicas that have left by the last map that was followed, and whose data is still here. */
  private final Set<StoredReplica> left = new TreeSet<>();

  private @Nullable ClusterMap followed;
  private boolean awaitsMap;

  public Hosting(
      ActorContext<NodeCommand> context,
      NodeSettings settings,
      PartitionSpawner spawner,
      SystemSpawner systemSpawner,
      ReplicaEnding ending,
      MergeWatch merges,
      ReplicaRefs refs,
      Sleepers sleepers,
      NodeState state) {
    this.context = context;
    this.self = settings.self();
    this.starts =
        new BackgroundStarts(
            settings,
            state,
            (delay, replica) -> context.scheduleOnce(delay, replica, StartReplica.now()));
    this.spawner = spawner;
    this.systemSpawner = systemSpawner;
    this.deletions = new Deletions(context, self, ending, state.stored());
    this.ending = ending;
    ActorRef<NodeCommand> node = context.getSelf();
    this.children = new Children(state::map, () -> node.tell(new NodeCommand.ParentAdvanced()));
    this.merges = merges;
    this.sleepers = sleepers;
    this.predecessors = new Predecessors(self);
    this.interval = settings.helloInterval();
    this.refs = refs;
    this.state = state;
    this.stored = state.stored();
  }

  /**
   * Tells whether replicas may run. There may be none: a node that was away for long can have lost
   * even its replica of the system partition, and must then ask other nodes for its next replica.
   */
  public boolean isRunning() {
    return cluster != null;
  }

  /** The replica of partition 1, if it runs. */
  public Optional<ActorRef<RaftPartition.Command>> first() {
    return state.replica(new PartitionId(1));
  }

  /**
   * Lets only the system partition run by the initial map. That names partitions which this cluster
   * never had: they would begin empty, and take writes.
   */
  public void awaitMap() {
    awaitsMap = true;
  }

  /**
   * Replicas may run from now on.
   *
   * @param of the cluster that this node belongs to
   * @param begun start position of each partition, by partition id; empty if all begin without a
   *     state
   * @param journals replicas that have a journal here
   */
  public void start(NodeRecord of, Map<Long, RestoredAt> begun, Set<StoredReplica> journals) {
    cluster = of;
    positions = begun;
    journals.stream().filter(each -> !endedEarlier(each)).forEach(stored::add);
    withJournal = journals;
    children.open(journals);
    deletions.lookForUnwritten(of.clusterId(), journals);
    follow();
    context
        .getLog()
        .info(
            "node {} of cluster {} runs its replicas of {} partitions",
            self,
            of.clusterId(),
            state.partitions().size());
  }

  /** Brings the replicas in line with the map, as soon as they may run. */
  @SuppressWarnings("ReferenceEquality") // each change makes a new one, perhaps of the same version
  public void follow() {
    NodeRecord of = cluster;
    ClusterMap map = state.map();
    if (of == null || map == followed) {
      return;
    }
    followed = map;
    children.release(map);
    stored.addAll(children.discardLeft(map));
    predecessors.follow(map);
    running.replaceAll(
        (id, hosted) ->
            !hosted.stopping()
                    && HostingRules.isOver(map, self, id, hosted.id())
                    && !predecessors.hasItsTurn(id, hosted.id())
                ? stop(id, hosted)
                : hosted);
    predecessors.releaseMachines(this::keepsRunning);
    List<MappedPartition> all =
        new ArrayList<>(awaitsMap && map.version() == 0 ? List.of() : map.partitions().all());
    all.add(map.system());
    all.forEach(this::note);
    all.forEach(partition -> startMissing(of, map, partition));
    left.clear();
    stored.stream()
        .filter(each -> !runs(each) && HostingRules.hasLeft(map, each))
        .forEach(left::add);
    deleteNext();
    show();
  }

  /**
   * The old maps that a node replays at its start name replicas that have ended since. A replica of
   * a named application that the node lacks does not run, and keeps its data.
   */
  private Optional<ReplicaId> replicaHere(MappedPartition partition) {
    return HostingRules.replicaHere(partition, self, stored)
        .map(id -> predecessors.inPlaceOf(partition.id(), id).orElse(id))
        .filter(id -> !state.presence().announcements().lacks(self, partition))
        .filter(id -> !endedEarlier(StoredReplica.of(partition.id(), id)));
  }

  private boolean endedEarlier(StoredReplica replica) {
    return cluster != null && ending.endedEarlier(replica.persistenceId(cluster.clusterId()));
  }

  /** Counts the replica that is to run here: all of them do before the first one starts. */
  private void note(MappedPartition partition) {
    ReplicaId replica = replicaHere(partition).orElse(null);
    if (replica != null
        && stored.add(StoredReplica.of(partition.id(), replica))
        && partition.genesis().isFounder(replica)
        && (partition.name().isPresent() || partition.plan().isPresent())) {
      state.arrivals().add(partition.id());
    }
  }

  /** Starts the children whose parents have come far enough. */
  public void startChildren() {
    NodeRecord of = cluster;
    ClusterMap map = followed;
    if (of == null || map == null) {
      return;
    }
    int before = running.size();
    state.arrivals().waiting().stream()
        .map(map::partition)
        .filter(Objects::nonNull)
        .forEach(child -> startMissing(of, map, child));
    if (running.size() > before) {
      show();
    }
    List<StoredReplica> unborn = children.discardLeft(map);
    stored.addAll(unborn);
    left.addAll(unborn);
  }

  /** Tells whether a replica has to wait for its parent, and if so has that started. */
  private boolean awaitsParent(ClusterMap map, MappedPartition partition, ReplicaId id) {
    Genesis.Origin origin = HostingRules.originOf(partition, id).orElse(null);
    if (origin == null) {
      return false;
    }
    boolean parentRuns = runs(StoredReplica.of(origin.parent(), id));
    boolean waits =
        children.mustWait(map, StoredReplica.of(partition.id(), id), origin, parentRuns);
    if (waits) {
      state.arrivals().waits(partition.id(), origin.parent());
      Hosted parent = running.get(origin.parent());
      if (parent != null && state.deferred().isWaiting(origin.parent())) {
        parent.actor().tell(StartReplica.now());
      }
    }
    return waits;
  }

  private void startMissing(NodeRecord of, ClusterMap map, MappedPartition partition) {
    if (!running.containsKey(partition.id())) {
      replicaHere(partition)
          .filter(replica -> !awaitsParent(map, partition, replica))
          .ifPresent(replica -> running.put(partition.id(), spawn(of, partition, replica)));
    } else if (BackgroundStarts.isNeeded(partition)) {
      starts.start(partition.id(), Duration.ZERO);
    }
  }

  /** An interval is over: what was not done is tried again. */
  public void tick() {
    if (cluster != null) {
      found();
      resume(cluster, state.routingMap());
      predecessors.all().forEach(this::takeTurns);
      state.arrivals().tick(state.map());
      deletions.tick();
      List<StoredReplica> unwritten = deletions.unwrittenThatHaveLeft(state.map());
      stored.addAll(unwritten);
      left.addAll(unwritten);
      deleteNext();
      starts.tick(Monitor.get(context.getSystem())::active);
    }
  }

  /**
   * Starts the replicas that have run here before, but whose partitions only a map from another
   * node has. After a start, this node's own map may be older than its replicas, and only a leader
   * of the system partition can bring it up to date.
   */
  private void resume(NodeRecord of, ClusterMap fetched) {
    ClusterMap own = state.map();
    if (fetched.version() <= own.version()) {
      return;
    }
    int before = running.size();
    for (MappedPartition partition : fetched.partitions().all()) {
      PartitionId id = partition.id();
      if (!running.containsKey(id)
          && (own.partition(id) == null || (awaitsMap && own.version() == 0))) {
        replicaHere(partition)
            .filter(replica -> withJournal.contains(StoredReplica.of(id, replica)))
            .filter(replica -> !HostingRules.hasLeft(own, StoredReplica.of(id, replica)))
            .ifPresent(replica -> running.put(id, spawn(of, partition, replica)));
      }
    }
    if (running.size() > before) {
      show();
    }
  }

  /** Stops a replica if its predecessor or successor on this node is to run in its place. */
  private void takeTurns(PartitionId partition, ReplicaId predecessor) {
    Hosted hosted = running.get(partition);
    Monitor monitor = Monitor.get(context.getSystem());
    if (!hearsAnotherVoter(partition)) {
      predecessors.noteAlone(partition);
    }
    if (hosted != null
        && !hosted.stopping()
        && stored.contains(StoredReplica.of(partition, predecessor))
        && monitor
            .replica(partition)
            // A replica whose state machine hangs would stop voting, but never make way.
            .filter(sample -> sample.vitals().machine() != MachineCondition.STALLED)
            .filter(sample -> sample.status().replica().equals(hosted.id()))
            .filter(sample -> predecessors.changesTurn(sample, interval))
            .isPresent()) {
      monitor.report(
          Level.INFO,
          "%s/%s has failed or knows no leader that commits, so the other replica of %s on this node runs in its place"
              .formatted(partition, hosted.id(), partition));
      running.put(partition, stop(partition, hosted));
      show();
    }
  }

  private boolean hearsAnotherVoter(PartitionId id) {
    return Stream.ofNullable(state.map().partition(id))
        .flatMap(partition -> partition.replicas().stream())
        .filter(replica -> replica.role() == ReplicaRole.VOTER && !replica.node().equals(self))
        .anyMatch(replica -> state.presence().isPresent(replica.node()));
  }

  /** Asks the system partition to found the map, until there is one. */
  private void found() {
    state
        .replica(ClusterMap.SYSTEM)
        .ifPresent(
            system ->
                SystemPartition.found(
                    system, state.map(), state.founders(), context.getSystem().ignoreRef()));
  }

  private Hosted stop(PartitionId partition, Hosted hosted) {
    context.watchWith(hosted.actor(), new NodeCommand.PartitionGone(partition));
    context.stop(hosted.actor());
    return new Hosted(hosted.id(), hosted.actor(), true);
  }

  private Hosted spawn(NodeRecord of, MappedPartition partition, ReplicaId id) {
    ActorRef<RaftPartition.Command> actor =
        context.spawn(
            replica(partition, spec(of, partition, id)),
            Addresses.name(partition, id) + of.nameSuffix(),
            OwnActors.on(NodeSettings.DISPATCHER));
    if (!state.deferred().isWaiting(partition.id())) { // thousands of watches delay the start
      context.watchWith(actor, new NodeCommand.PartitionGone(partition.id()));
    }
    return new Hosted(id, actor, false);
  }

  /** A child's replica is told no voters: without the state it must not campaign. */
  private ReplicaSpec spec(NodeRecord of, MappedPartition partition, ReplicaId id) {
    return partition.genesis().origin().isPresent()
        ? ReplicaSpec.ofChild(of.clusterId(), partition.id(), id)
        : partition.spec(of.clusterId(), id, beginning(of, partition, id));
  }

  private Behavior<RaftPartition.Command> replica(MappedPartition partition, ReplicaSpec spec) {
    StoredReplica replica = StoredReplica.of(partition.id(), spec.self());
    boolean hasJournal = withJournal.contains(replica);
    boolean isNewChild = !hasJournal && HostingRules.originOf(partition, spec.self()).isPresent();
    int partitions = Objects.requireNonNull(cluster).partitions();
    ReplicaLookup lookup =
        refs.lookup(
            partition.id(),
            InitialKeys.of(partitions, partition),
            partitions,
            isNewChild ? Optional.empty() : starts.defer(partition, spec, hasJournal),
            () -> sleepers.watch(partition.id()),
            new ReplicaReshapes(partition.id(), spec.self(), children, merges),
            isNewChild ? children.start(replica) : Optional.empty(),
            predecessors.machineMayStart(partition.id(), spec.self()));
    return spec.partition().equals(ClusterMap.SYSTEM)
        ? systemSpawner.create(spec, lookup, state::follow)
        : spawner.create(partition.application(), spec, lookup);
  }

  /**
   * A backup holds the first partitions of the new cluster, but not its system partition. Who joins
   * a partition later begins with nothing.
   */
  private LogPosition beginning(NodeRecord of, MappedPartition partition, ReplicaId replica) {
    long id = partition.id().value();
    RestoredAt at = partition.genesis().isFounder(replica) ? positions.get(id) : null;
    boolean restored = !of.origin().isEmpty() && id >= 1 && id <= of.partitions();
    if (at == null && restored && partition.genesis().isFounder(replica)) {
      throw new IllegalStateException("a partition would begin without its part of the backup");
    }
    return at == null ? LogPosition.ZERO : new LogPosition(at.index(), at.term());
  }

  private void deleteNext() {
    if (cluster != null) {
      deletions.next(cluster, state.map(), left.stream());
    }
  }

  private boolean keepsRunning(PartitionId partition, ReplicaId replica) {
    Hosted hosted = running.get(partition);
    return hosted != null && hosted.id().equals(replica) && !hosted.stopping();
  }

  private boolean runs(StoredReplica replica) {
    Hosted hosted = running.get(new PartitionId(replica.partition()));
    return hosted != null && hosted.id().value() == replica.replica();
  }

  /** The data of a replica that has left is deleted, or could not be. */
  public void deleted(NodeCommand.ReplicaEnded ended) {
    if (deletions.ended(ended)) {
      stored.remove(ended.replica());
      left.remove(ended.replica());
      children.forget(ended.replica());
    }
    deleteNext();
  }

  /**
   * The actor of a replica has stopped.
   *
   * @return false if it should not have: after a crash it starts its replica again by itself
   */
  public boolean stopped(PartitionId partition) {
    Hosted hosted = running.get(partition);
    if (hosted == null || !hosted.stopping()) {
      return false;
    }
    running.remove(partition);
    state.deferred().remove(partition);
    merges.stopped(partition);
    ClusterMap map = state.map();
    StoredReplica replica = new StoredReplica(partition.value(), hosted.id().value());
    MappedPartition mapped = map.partition(partition);
    if (mapped != null && replicaHere(mapped).isPresent()) {
      followed = null;
      follow(); // the next replica of the partition has waited
    } else if (HostingRules.hasLeft(map, replica)) {
      left.add(replica); // thousands may stop at once: no look at all partitions for each
      deleteNext();
    }
    startChildren();
    return true;
  }

  /** Stops all replicas for good. */
  public void stop() {
    for (Hosted hosted : running.values()) {
      context.unwatch(hosted.actor());
      context.stop(hosted.actor());
    }
    close();
  }

  /** The replicas have stopped, or are about to. */
  public void close() {
    cluster = null;
    children.close();
    running.clear();
    show();
  }

  private void show() {
    Map<PartitionId, NodeState.Replica> present = new HashMap<>();
    running.forEach(
        (partition, hosted) -> {
          if (!hosted.stopping()) {
            present.put(partition, new NodeState.Replica(hosted.id(), hosted.actor()));
          }
        });
    state.show(present);
    state.arrivals().retainWaiting(child -> !running.containsKey(child) && isMappedHere(child));
  }

  private boolean isMappedHere(PartitionId id) {
    MappedPartition partition = state.map().partition(id);
    return partition != null && partition.replicaOn(self) != null;
  }
}

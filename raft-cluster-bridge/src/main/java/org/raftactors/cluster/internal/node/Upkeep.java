package org.raftactors.cluster.internal.node;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.SnapshotResult;
import org.raftactors.TakeSnapshot;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.client.StatusQuestion;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.map.placement.EvenVoters;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.runtime.hosting.HandOver;
import org.raftactors.cluster.internal.runtime.hosting.Sleepers;
import org.raftactors.cluster.internal.runtime.hosting.Waker;
import org.raftactors.cluster.internal.runtime.state.MapCourier;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.formation.NameWatch;
import org.raftactors.cluster.internal.support.settings.RosterNode;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.pekko.OwnActors;
import org.slf4j.event.Level;

/**
 * Duties of a running node at each interval, as part of the node's actor: looks for damaged
 * replicas, a few at a time; tells the cluster its address, zone and release; gives away
 * leaderships while it may have none or its disk takes no writes; and has the map written down as a
 * snapshot, so that the next start knows it before any other node is there. Each is repeated until
 * it is done.
 */
final class Upkeep {

  /** Intervals between two looks at some replicas. */
  private static final int LOOK_EVERY = 4;

  /** Replicas that are asked each time. */
  private static final int ASKED = 16;

  /** Intervals between two attempts of the same. */
  private static final int PAUSE = 8;

  private static final int MOST_INFORMANTS = 256;

  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /** A disk that takes no writes for less than this time costs its node no leadership. */
  private static final Duration DISK_GRACE = Duration.ofSeconds(2);

  private final ActorContext<NodeCommand> context;
  private final NodeSetup setup;
  private final NodeId self;
  private final Waker waker;
  private final ApplicationUpkeep applications;
  private final NetworkUpkeep network;
  private final LevelRaise raise;
  private final ActorRef<MapCourier.Command> courier;
  private final EvenVoters evenVoters = new EvenVoters();
  private final Set<Long> damaged = new TreeSet<>();
  private CompletableFuture<?> reporting = CompletableFuture.completedFuture(Done.getInstance());
  private CompletableFuture<?> draining = CompletableFuture.completedFuture(Done.getInstance());
  private long drains;
  private long ticks;
  private int next;

  /** Version of the last map that was seen at two intervals, and of the last one in a snapshot. */
  private long steady;

  /** The newest version that was heard of, and the intervals for which this node lacks it. */
  private long newest;

  private long behind;

  /** The addresses of the nodes with a newer map, in the order in which they will be asked. */
  private final Set<String> informants = new LinkedHashSet<>();

  private volatile long kept;

  Upkeep(ActorContext<NodeCommand> context, NodeSetup setup, Sleepers sleepers) {
    this.context = context;
    this.setup = setup;
    this.waker = new Waker(context, setup.state(), setup.addresses(), setup.store(), sleepers);
    this.applications = new ApplicationUpkeep(setup);
    this.network = new NetworkUpkeep(context.getSystem(), setup.state());
    this.self = setup.settings().self();
    this.courier =
        context.spawn(
            MapCourier.create(setup.state(), setup.addresses()), MapCourier.NAME, OwnActors.CHILD);
    this.raise = new LevelRaise(setup.state(), setup.changes(), this::introduction);
    context.spawn(
        NameWatch.create(() -> setup.addresses().nodes(setup.state().map())),
        "names",
        OwnActors.CHILD);
  }

  void announceStop() {
    courier.tell(new MapCourier.AnnounceStop());
  }

  Waker waker() {
    return waker;
  }

  /** The node goes by another map, which may allow the next change. */
  void mapChanged() {
    raise.advance();
    applications.create();
  }

  /** Notes the release of a node, and who goes by the newest map. */
  void heard(NodeCommand.Hello hello, String address) {
    waker.heard(hello);
    if (hello.map().isEmpty() && !hello.greeting().from().equals(self.value())) {
      setup.state().founders().heard(hello);
    }
    MappedNode sender = setup.state().map().named(hello.greeting().from());
    if (sender != null && sender.store().equals(hello.greeting().store())) {
      setup.state().levels().heard(sender.id(), hello.level());
      setup
          .state()
          .presence()
          .announcements()
          .heard(sender.id(), hello.applications().orElse(Map.of()));
      network.blockedLinks().heard(sender.id(), hello);
      setup.state().lag().heard(sender.id(), hello.map().orElse(0L));
    }
    long version = hello.map().orElse(0L);
    newest = Math.max(newest, version);
    if (version > Math.max(0, setup.state().map().version())
        && informants.size() < MOST_INFORMANTS) {
      informants.add(address);
    }
  }

  /**
   * A node whose replica of the system partition was taken away while it was down hears of no new
   * map. Another one tells it where the next replica is to run, or that there will be one. The
   * nodes are asked in turn, since this node may hear a node that it cannot reach.
   */
  private Optional<ActorRef<NodeCommand>> informant() {
    behind = newest > setup.state().map().version() ? behind + 1 : 0;
    if (behind == 0) {
      informants.clear();
    }
    if (informants.isEmpty() || behind % PAUSE != 0) {
      return Optional.empty();
    }
    String address = informants.iterator().next();
    informants.remove(address); // Its next hello puts the node last.
    return setup.addresses().actorAt(address);
  }

  /** Does what is due. Returns a node to ask where the others are, if this one has lost track. */
  Optional<ActorRef<NodeCommand>> tick() {
    look();
    waker.tick();
    applications.tick();
    network.tick();
    setup
        .state()
        .lag()
        .tick(setup.state().routingMap(), this::sendsMaps)
        .map(MapCourier.Fetch::new)
        .ifPresent(courier::tell);
    return informant();
  }

  private boolean sendsMaps(MappedNode node) {
    return !node.id().equals(self) && setup.state().presence().isPresent(node.id());
  }

  private void look() {
    ticks++;
    raise.tick();
    if (ticks % LOOK_EVERY == 0) {
      describe();
    }
    if (setup.store().mayLackItsEnd()) {
      setup.state().deferred().needAll(); // until they have caught up, no other node can be spared
    }
    damaged.removeIf(id -> !setup.state().replicas().containsKey(new PartitionId(id)));
    setup.state().presence().heard(self, List.copyOf(damaged));
    ClusterMap map = setup.state().map();
    MappedNode own = map.node(self);
    handOver(map, setup.state().routingMap());
    if (!map.isCurrent() || own == null || ticks % PAUSE != 0) {
      return;
    }
    report(map);
    warnOfEvenVoters(map);
    keep(map);
  }

  /** The first attempt for a bad disk comes soon, so that an idle leader refuses no request. */
  private void handOver(ClusterMap map, ClusterMap newest) {
    MappedNode own = newest.node(self);
    if (newest.version() < 1 || own == null) {
      return;
    }
    boolean hasBadDisk =
        setup.state().presence().conditions().troubleTime(self).compareTo(DISK_GRACE) >= 0;
    if (own.mayLead() && !hasBadDisk && newest.lastPartition() <= map.lastPartition()) {
      drains = 0;
    } else if (draining.isDone() && (ticks % PAUSE == 0 || (hasBadDisk && drains == 0))) {
      draining =
          HandOver.toBetterNodes(context.getSystem(), setup.state(), drains++, PATIENCE)
              .toCompletableFuture();
    }
  }

  /** Waits for a map that lasts, because a node that starts goes through its old maps again. */
  private void warnOfEvenVoters(ClusterMap map) {
    if (map.version() == steady) {
      evenVoters
          .news(map)
          .forEach(text -> Monitor.get(context.getSystem()).report(Level.WARN, text));
    }
  }

  private void describe() {
    if (setup.state().isLarge()) {
      // Taking turns would last many minutes. A replica that has failed is never at rest.
      damaged.clear();
      Monitor.get(context.getSystem()).active().stream()
          .filter(this::isOwn)
          .forEach(this::described);
      return;
    }
    List<NodeState.Replica> replicas = new ArrayList<>(setup.state().replicas().values());
    for (int i = 0; i < Math.min(ASKED, replicas.size()); i++) {
      next = (next + 1) % replicas.size();
      context.pipeToSelf(
          StatusQuestion.ask(
              replicas.get(next).actor(), setup.settings().describeTimeout(), context.getSystem()),
          (status, failure) ->
              status == null ? new NodeCommand.Silent() : new NodeCommand.Described(status));
    }
  }

  private boolean isOwn(PartitionStatus status) {
    NodeState.Replica own = setup.state().replicas().get(status.partition());
    return own != null && own.id().equals(status.replica());
  }

  /** One that has left is no damage, and one that starts again may be well soon. */
  void described(PartitionStatus status) {
    if (status.state() == PartitionStatus.State.FAILED && !status.removed()) {
      damaged.add(status.partition().value());
    } else {
      damaged.remove(status.partition().value());
    }
  }

  /** Writes this node's address, zone and level into the map, and addresses that it lacks. */
  private void report(ClusterMap present) {
    if (introduction(present).isPresent()) {
      var unused = setup.changes().change(this::introduction, PATIENCE);
    }
    if (reporting.isDone() && missingAddress(present).isPresent()) {
      reporting = setup.changes().change(this::missingAddress, PATIENCE).toCompletableFuture();
    }
  }

  /**
   * The first map of a restored or recovered cluster may have no addresses. Clients and joining
   * nodes need them, even from a node that cannot write its address itself.
   */
  private Optional<SystemCommand> missingAddress(ClusterMap map) {
    for (MappedNode node : map.nodes()) {
      if (!node.hasAddress() && node.standing() != NodeStanding.GONE && !node.id().equals(self)) {
        MappedNode located = setup.addresses().withAddress(node);
        if (located.hasAddress()) {
          return Optional.of(new SystemCommand.PutNode(map.version(), located));
        }
      }
    }
    return Optional.empty();
  }

  private Optional<SystemCommand> introduction(ClusterMap map) {
    RosterNode address = setup.addresses().self(self);
    MappedNode known = map.node(self);
    return Optional.ofNullable(known)
        .filter(node -> node.store().equals(setup.store().storeId().toString()))
        .map(node -> node.at(address.host(), address.port(), FormatLevel.NEWEST))
        .map(node -> node.in(setup.settings().zone()))
        .filter(node -> !node.equals(known))
        .map(node -> new SystemCommand.PutNode(map.version(), node));
  }

  private void keep(ClusterMap map) {
    ActorRef<RaftPartition.Command> system = setup.state().replica(ClusterMap.SYSTEM).orElse(null);
    long version = map.version();
    if (version == steady && version > kept && system != null) {
      var unused =
          DirectAsk.<RaftPartition.Command, SnapshotResult>stage(
                  system, TakeSnapshot::asItIs, PATIENCE, context.getSystem())
              .thenAccept(
                  result -> kept = result instanceof SnapshotResult.NotTaken ? kept : version);
    }
    steady = version;
  }
}

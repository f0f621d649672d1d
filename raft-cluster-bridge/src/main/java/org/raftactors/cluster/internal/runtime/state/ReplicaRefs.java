package org.raftactors.cluster.internal.runtime.state;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.lookup.DeferredStart;
import org.raftactors.internal.actor.lookup.ReplicaLookup;
import org.raftactors.internal.actor.lookup.ReplicaNode;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.commands.reshape.ReshapeWatch;
import org.raftactors.internal.core.sleep.SleepWatch;
import org.raftactors.internal.support.util.KeySpace;

/**
 * References to the replicas on other nodes. Each is made when its partition is first asked for,
 * and forgotten with the map that it was made by: so nobody sends to where a replica was. They are
 * also made anew for each new process of a node: remoting drops all that is sent by a reference
 * whose node was stopped for an hour. The same holds when the way to a node changes. For any
 * thread.
 */
public final class ReplicaRefs {

  private record Made(
      @Nullable ClusterMap map,
      long changes,
      Map<PartitionId, Map<ReplicaId, Optional<ActorRef<RaftPartition.Command>>>> partitions) {}

  private final NodeId self;
  private final Addresses addresses;
  private final NodeState state;
  private final Supplier<ClusterMap> maps;
  private volatile Made made = new Made(null, 0, Map.of());

  /** References from one node, by the map that it goes by. */
  public ReplicaRefs(NodeId self, Addresses addresses, NodeState state) {
    this(self, addresses, state, state::map);
  }

  private ReplicaRefs(
      NodeId self, Addresses addresses, NodeState state, Supplier<ClusterMap> maps) {
    this.maps = maps;
    this.self = self;
    this.addresses = addresses;
    this.state = state;
  }

  /** The references by other maps than the node's own. */
  ReplicaRefs goingBy(Supplier<ClusterMap> others) {
    return new ReplicaRefs(self, addresses, state, others);
  }

  /** A replica on another node; empty if the map names none of this id. */
  public Optional<ActorRef<RaftPartition.Command>> find(PartitionId partition, ReplicaId replica) {
    return others(partition).getOrDefault(replica, Optional.empty());
  }

  /** Returns a replica through a relay, if its node has no good connection to this node. */
  Optional<ActorRef<RaftPartition.Command>> relayed(PartitionId id, ReplicaId replica) {
    Map<String, String> relays = state.presence().connections().relays();
    if (relays.isEmpty()) {
      return Optional.empty();
    }
    ClusterMap map = maps.get();
    MappedPartition partition = map.partition(id);
    MappedReplica target = partition == null ? null : partition.replica(replica);
    if (partition == null || target == null) {
      return Optional.empty();
    }
    return Optional.ofNullable(relays.get(target.node().value()))
        .map(map::named)
        .flatMap(relay -> addresses.through(relay, partition, target));
  }

  /** Finds another replica of a partition. A map from another node may know more of them. */
  private Optional<ActorRef<RaftPartition.Command>> peer(PartitionId id, ReplicaId replica) {
    ClusterMap fetched = state.routingMap();
    MappedPartition partition =
        fetched.version() > maps.get().version() ? fetched.partition(id) : null;
    MappedReplica other = partition == null ? null : partition.replica(replica);
    MappedNode node =
        other == null || other.node().equals(self) ? null : fetched.node(other.node());
    return partition == null || node == null
        ? find(id, replica)
        : Optional.of(addresses.replica(node, partition, replica));
  }

  /** The surroundings of this node's replica of a partition. */
  public ReplicaLookup lookup(
      PartitionId partition,
      Optional<KeyRange> initialRange,
      int initialPartitions,
      Optional<DeferredStart> start,
      Supplier<Optional<SleepWatch>> sleep,
      ReshapeWatch watch,
      Optional<Birth> birth,
      CompletionStage<Done> machineMayStart) {
    return new Lookup(
        this,
        self,
        state,
        partition,
        initialRange,
        initialPartitions,
        start,
        sleep,
        watch,
        birth,
        machineMayStart);
  }

  private record Lookup(
      ReplicaRefs refs,
      NodeId self,
      NodeState state,
      PartitionId partition,
      Optional<KeyRange> initialRange,
      int initialPartitions,
      Optional<DeferredStart> start,
      Supplier<Optional<SleepWatch>> sleep,
      ReshapeWatch watch,
      Optional<Birth> birth,
      CompletionStage<Done> machineMayStart)
      implements ReplicaLookup, ReplicaNode {
    @Override
    public Optional<ActorRef<RaftPartition.Command>> find(ReplicaId replica) {
      return refs.peer(partition, replica);
    }

    @Override
    public KeySpace keySpace() {
      return initialRange.map(KeyRange::space).orElseGet(() -> new KeySpace(initialPartitions));
    }

    @Override
    public Optional<DeferredStart> deferredStart() {
      return start;
    }

    @Override
    public ReplicaNode node() {
      return this;
    }

    @Override
    public Optional<String> id() {
      return Optional.of(self.value());
    }

    @Override
    public Optional<SleepWatch> sleepWatch() {
      return sleep.get();
    }

    @Override
    public ReshapeWatch reshapeWatch() {
      return watch;
    }

    @Override
    public boolean campaignsFirst() {
      MappedPartition mapped = state.map().partition(partition);
      return mapped != null && state.deferred().leadsFirst(mapped, self);
    }

    @Override
    public int formatLevel() {
      return state.map().level();
    }

    @Override
    public boolean isDrained() {
      MappedNode own = state.map().node(self);
      return own != null && !own.mayLead();
    }

    @Override
    public boolean beganWithExactlyOnceState() {
      return state.wasRestoredWithExactlyOnceState(partition);
    }
  }

  @SuppressWarnings("ReferenceEquality") // each change makes a new one, perhaps of the same version
  private Map<ReplicaId, Optional<ActorRef<RaftPartition.Command>>> others(PartitionId partition) {
    ClusterMap map = maps.get();
    Made present = made;
    long changes = state.presence().runs() + addresses.sightings().changes();
    if (present.map() != map || present.changes() != changes) {
      present = new Made(map, changes, new ConcurrentHashMap<>());
      made = present;
    }
    Map<ReplicaId, Optional<ActorRef<RaftPartition.Command>>> known =
        present.partitions().get(partition);
    if (known == null) {
      known = make(map, partition);
      present.partitions().put(partition, known);
    }
    return known;
  }

  private Map<ReplicaId, Optional<ActorRef<RaftPartition.Command>>> make(
      ClusterMap map, PartitionId id) {
    Map<ReplicaId, Optional<ActorRef<RaftPartition.Command>>> others = new HashMap<>();
    MappedPartition partition = map.partition(id);
    if (partition != null) {
      for (MappedReplica replica : partition.replicas()) {
        MappedNode node = map.node(replica.node());
        if (node != null && !replica.node().equals(self)) {
          others.put(replica.id(), Optional.of(addresses.replica(node, partition, replica.id())));
        }
      }
    }
    return others;
  }
}

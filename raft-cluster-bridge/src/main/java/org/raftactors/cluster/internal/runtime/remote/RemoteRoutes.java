package org.raftactors.cluster.internal.runtime.remote;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.RejectCause;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.client.routing.Routes;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ApplicationPart;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.runtime.remote.Contacts.Place;
import org.raftactors.cluster.internal.runtime.remote.Contacts.Way;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.ClusterPath;
import org.raftactors.cluster.internal.support.settings.Roster;
import org.raftactors.cluster.internal.support.settings.RosterNode;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.security.NodeDirectory;

/**
 * The ways from a process without replicas to the replicas of a cluster. The {@link Prober} writes,
 * and any thread may read.
 *
 * <p>References lead along the {@link ClusterPath} of their node, so a request never reaches a
 * replica of another cluster, whoever has the node's address by now.
 */
public final class RemoteRoutes implements Routes, NodeDirectory {

  /** The version of the map that stands in until a node has sent the cluster's map. */
  private static final long PROVISIONAL = -1;

  /** A map and the ways to its nodes, with the references that were made from both. */
  private record View(
      String cluster,
      boolean recovered,
      ClusterMap map,
      Map<NodeId, Way> ways,
      Map<NodeId, NodeId> relays,
      Map<PartitionId, Map<ReplicaId, Optional<ActorRef<RaftPartition.Command>>>> references) {}

  private final ActorSystem<?> system;
  private final Roster configured;
  private final Map<String, String> namedTypes = new ConcurrentHashMap<>();
  private volatile View view;
  private volatile BooleanSupplier isOpen = () -> true;
  volatile List<String> clusterIds = List.of();

  /** Begins without routes. */
  public RemoteRoutes(ActorSystem<?> system, Roster configured) {
    this.system = system;
    this.configured = configured;
    ClusterMap map = ClusterMap.provisional(1, configured, new NodeId("unknown"));
    this.view = new View("", false, map.withVersion(PROVISIONAL), Map.of(), Map.of(), Map.of());
  }

  /** Uses a map from now on, and the ways to its nodes that are known at present. */
  @SuppressWarnings("ReferenceEquality") // comparing two large maps would take long
  void follow(ClusterMap map, Contacts contacts) {
    Map<NodeId, Way> ways = new HashMap<>(contacts.ways(map));
    Map<NodeId, NodeId> relays = contacts.relays(map);
    if (map != view.map() || !ways.equals(view.ways()) || !relays.equals(view.relays())) {
      view =
          new View(
              contacts.cluster(),
              contacts.wasRecovered(),
              map,
              ways,
              relays,
              new ConcurrentHashMap<>());
    }
  }

  /** A node names these classes before it sends a map, and so before any request has a route. */
  void noteNamedTypes(Map<String, String> types) {
    namedTypes.putAll(types);
  }

  /** Returns the named application whose commands have a class that the main one does not use. */
  @Nullable String applicationOf(String commandType) {
    return namedTypes.get(commandType);
  }

  /** Withholds all routes while a condition is false, so that requests wait. */
  void openOnlyIf(BooleanSupplier condition) {
    isOpen = condition;
  }

  /** Returns the id of the cluster, which is known once {@link #isStarted} is true. */
  public String clusterId() {
    return view.cluster();
  }

  @Override
  public ClusterMap map() {
    return view.map();
  }

  @Override
  public boolean isStarted() {
    return view.map().version() > PROVISIONAL;
  }

  @Override
  public RejectCause whyNotStarted() {
    return RejectCause.CLUSTER_NOT_REACHED;
  }

  @Override
  public boolean isHere(MappedPartition partition) {
    return false;
  }

  /** Called for each proposal, so it allocates nothing. */
  @Override
  public ReplicaId nearest(MappedPartition partition) {
    MappedReplica best = partition.replicas().get(0);
    int lowest = Integer.MAX_VALUE;
    for (MappedReplica replica : partition.replicas()) {
      int rank = rank(partition, replica);
      if (rank < lowest) {
        best = replica;
        lowest = rank;
      }
    }
    return best.id();
  }

  @Override
  public boolean isWell(MappedReplica replica) {
    Way way = view.ways().get(replica.node());
    return way != null && way.isWell();
  }

  /** Of two replicas, the replica with the lower rank is asked first. */
  int rank(MappedPartition partition, MappedReplica replica) {
    Way way = view.ways().get(replica.node());
    if (way == null) {
      return Integer.MAX_VALUE;
    }
    // A node starts no replica of a named application that it lacks.
    Optional<ApplicationPart> part =
        view.map().partitions().applications().isEmpty()
            ? Optional.empty()
            : partOf(partition.id());
    boolean lacks =
        part.map(ApplicationPart::application)
            .filter(
                name -> !name.equals(ApplicationPart.VIEWS) && !way.applications().contains(name))
            .isPresent();
    // Among nodes that answer equally well, a replica that is about to leave comes last.
    return (way.rank() | (replica.role() == ReplicaRole.LEAVING ? 0xFFFF : 0))
        + (lacks ? 1 << 20 : 0);
  }

  /** The map that an application's clients see does not mark its partitions. */
  private Optional<ApplicationPart> partOf(PartitionId id) {
    MappedPartition partition = view.map().partition(id);
    return partition == null ? Optional.empty() : partition.part();
  }

  @Override
  public Optional<ActorRef<RaftPartition.Command>> replica(
      PartitionId partition, ReplicaId replica) {
    View now = view;
    MappedPartition mapped = now.map().partition(partition);
    if (now.map().version() == PROVISIONAL || mapped == null || !isOpen.getAsBoolean()) {
      return Optional.empty();
    }
    var known = now.references().get(partition);
    if (known == null) {
      known = references(now, mapped);
      now.references().put(partition, known);
    }
    return known.getOrDefault(replica, Optional.empty());
  }

  @Override
  public Optional<ActorRef<RaftPartition.Command>> forRequests(PartitionId id, ReplicaId replica) {
    View now = view;
    MappedPartition partition = now.relays().isEmpty() ? null : now.map().partition(id);
    MappedReplica target = partition == null ? null : partition.replica(replica);
    NodeId relay = target == null ? null : now.relays().get(target.node());
    Way way = relay == null || now.map().version() == PROVISIONAL ? null : now.ways().get(relay);
    if (partition == null
        || target == null
        || relay == null
        || way == null
        || !isOpen.getAsBoolean()) {
      return replica(id, replica);
    }
    String name = nameOf(now, partition, replica);
    return Optional.of(
        resolve(way.place(), ClusterPath.through(now.cluster(), relay, target.node(), name)));
  }

  private static String nameOf(View now, MappedPartition partition, ReplicaId replica) {
    String suffix = now.recovered() ? NodeRecord.nameSuffixOfRecovered(now.cluster()) : "";
    return Addresses.name(partition, replica) + suffix;
  }

  private Map<ReplicaId, Optional<ActorRef<RaftPartition.Command>>> references(
      View now, MappedPartition partition) {
    Map<ReplicaId, Optional<ActorRef<RaftPartition.Command>>> references = new HashMap<>();
    for (MappedReplica replica : partition.replicas()) {
      Way way = now.ways().get(replica.node());
      if (way != null) {
        String root = ClusterPath.of(now.cluster(), replica.node());
        String name = nameOf(now, partition, replica.id());
        references.put(
            replica.id(),
            Optional.of(resolve(way.place(), root + "/" + Addresses.NODE + "/" + name)));
      }
    }
    return references;
  }

  <T> ActorRef<T> resolve(Place place, String path) {
    return ActorRefResolver.get(system).resolveActorRef(address(place) + path);
  }

  Address address(Place place) {
    return new Address(system.address().protocol(), system.name(), place.host(), place.port());
  }

  /**
   * With TLS, the certificate at an address must name one of these nodes. Any known node may have
   * moved to the address of a silent node.
   */
  @Override
  public Set<String> nodesAt(String host, int port) {
    List<RosterNode> all =
        Stream.concat(addresses().stream(), map().nodes().stream().map(Addresses::mapped)).toList();
    List<RosterNode> listed = all.stream().filter(at -> at.isAt(host, port)).toList();
    boolean answers =
        view.ways().values().stream()
            .anyMatch(way -> way.session() >= 0 && way.place().equals(new Place(host, port)));
    return Stream.concat(
            listed.stream(), answers || listed.isEmpty() ? Stream.empty() : all.stream())
        .map(at -> at.id().value())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** Returns the configured addresses, and the address at which each node is used at present. */
  List<RosterNode> addresses() {
    List<RosterNode> all = new ArrayList<>(configured.nodes());
    view.ways()
        .forEach((id, way) -> all.add(new RosterNode(id, way.place().host(), way.place().port())));
    return all.stream().distinct().toList();
  }

  /** The links of a client carry no messages of replicas, which this method checks. */
  @Override
  public @Nullable String nodeOf(long group, ReplicaId replica) {
    return null;
  }
}

package org.raftactors.cluster.internal.runtime.state;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.cluster.internal.support.settings.Roster;
import org.raftactors.cluster.internal.support.settings.RosterNode;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.network.remoting.ConnectionWatch;
import org.raftactors.internal.network.remoting.RequestRelay;

/**
 * Addresses of the other nodes and of their actors. No registry has to be asked. All nodes' actor
 * systems have the same name.
 *
 * <p>A node is looked for where it was last heard. If it has not been heard since this process
 * started, its configured address is used, and otherwise the address in the cluster's map.
 *
 * <p>An address does not prove who is there, so references lead along the receiver's {@link
 * ClusterPath}, which no other process has.
 *
 * <p>Code that gets its references from this class needs no check of its own. Other messages name
 * their cluster themselves. Hellos and the messages of a join name their cluster, node and store,
 * and messages between replicas carry a fingerprint of their cluster. A node must answer requests
 * for the facts of {@code explain} even before it knows its cluster, so they use the plain path and
 * name the cluster in a field. So do the messages between a client without a replica and a node's
 * {@link MapCourier}. That client's requests to replicas use the cluster path.
 */
public final class Addresses {

  /** The name of a node's actor below {@code /system}. */
  public static final String NODE = NodeSettings.ACTOR;

  private static final String REPLICA_PREFIX = "p-";

  private final ActorSystem<?> system;
  private final Roster configured;
  private final Sightings sightings = new Sightings();

  /** This node and its cluster; null until the node knows its cluster. */
  private volatile @Nullable Member member;

  private record Member(NodeId self, NodeRecord cluster) {}

  /**
   * Resolves for a system.
   *
   * @param configured the nodes that the settings of this one name
   */
  public Addresses(ActorSystem<?> system, Roster configured) {
    this.system = system;
    this.configured = configured;
  }

  /** The address of a node's actor system. */
  public Address of(RosterNode node) {
    return new Address(system.address().protocol(), system.name(), node.host(), node.port());
  }

  /** A node of the cluster's map, at the address that counts. */
  public RosterNode locate(MappedNode node) {
    Member own = member;
    if (own != null && own.self().equals(node.id())) {
      return configured.node(node.id()).orElseGet(() -> self(node.id()));
    }
    return sightings
        .place(node.id())
        .or(() -> configured.node(node.id()))
        .orElseGet(() -> mapped(node));
  }

  /** Gives a node without an address the address that this node knows, or else a placeholder. */
  public MappedNode withAddress(MappedNode node) {
    if (node.hasAddress()) {
      return node;
    }
    RosterNode known = locate(node);
    return node.at(known.host(), known.port(), node.level()).withAnyAddress();
  }

  /** Returns the address that the settings have for a node. */
  public Optional<RosterNode> configured(MappedNode node) {
    return configured.node(node.id());
  }

  /** Returns a node at its address in the map. Nobody connects to a placeholder. */
  public static RosterNode mapped(MappedNode node) {
    return node.hasAddress()
        ? new RosterNode(node.id(), node.host(), node.port())
        : new RosterNode(node.id(), "", 0);
  }

  public Sightings sightings() {
    return sightings;
  }

  /** All nodes to speak with, by id: those of the cluster and those that are configured. */
  public List<RosterNode> nodes(ClusterMap map) {
    Map<NodeId, RosterNode> nodes = new TreeMap<>();
    configured
        .nodes()
        .forEach(node -> nodes.put(node.id(), sightings.place(node.id()).orElse(node)));
    for (MappedNode node : map.nodes()) {
      if (node.standing() == NodeStanding.GONE) {
        nodes.remove(node.id());
      } else {
        nodes.put(node.id(), locate(node));
      }
    }
    return List.copyOf(nodes.values());
  }

  /**
   * The actor of whichever node is at an address. Only for hellos and for the messages of a join,
   * which name cluster, node and store themselves.
   */
  public ActorRef<NodeCommand> actor(RosterNode node) {
    return actor(node.host(), node.port());
  }

  /** Returns that actor for an address whose node is not known. */
  public ActorRef<NodeCommand> actor(String host, int port) {
    Address address = new Address(system.address().protocol(), system.name(), host, port);
    return ActorRefResolver.get(system).resolveActorRef(address + "/system/" + NODE);
  }

  /** An actor that every node has under one name below {@code /system}. */
  public <T> ActorRef<T> service(MappedNode node, String name) {
    return service(locate(node), name);
  }

  /** The same for one of the {@link #nodes}. */
  public <T> ActorRef<T> service(RosterNode node, String name) {
    Member own = member;
    String root = own == null ? "/system" : ClusterPath.of(own.cluster().clusterId(), node.id());
    return ActorRefResolver.get(system).resolveActorRef(of(node) + root + "/" + name);
  }

  /** The actor of a node at an address that it gave itself; empty for one that cannot be. */
  public Optional<ActorRef<NodeCommand>> actorAt(String address) {
    return parse(address)
        .map(parsed -> ActorRefResolver.get(system).resolveActorRef(parsed + "/system/" + NODE));
  }

  /** Returns another node at an address that a hello names; empty if no other can be there. */
  public Optional<RosterNode> nodeAt(NodeId node, String address) {
    return parse(address)
        .filter(parsed -> !parsed.equals(system.address()))
        .map(at -> new RosterNode(node, at.getHost().orElse(""), at.getPort().orElse(0)));
  }

  private Optional<Address> parse(String address) {
    try {
      return Optional.of(AddressFromURIString.parse(address))
          .filter(parsed -> parsed.system().equals(system.name()) && parsed.hasGlobalScope());
    } catch (Exception noAddress) { // Scala throws a checked one without declaring it
      return Optional.empty();
    }
  }

  /**
   * Has remoting connect to the address of an actor. After a member of the Pekko cluster was
   * removed, it drops all other messages to that address until a new process there speaks first;
   * and a recovered node never does to a lost one.
   */
  public void reconnect(ActorRef<?> actor) {
    system
        .classicSystem()
        .actorSelection(actor.path())
        .tell(new Identify(NODE), system.classicSystem().deadLetters());
  }

  /** Has remoting's connections to an actor reset if they fall silent in the near future. */
  public void watchConnections(ActorRef<?> actor) {
    ConnectionWatch.get(system).uses(actor);
  }

  /** This node at the address of its actor system. */
  public RosterNode self(NodeId id) {
    Address address = system.address();
    return new RosterNode(id, address.getHost().orElse(""), address.getPort().orElse(0));
  }

  /** The address of this node's actor system. */
  public String own() {
    return system.address().toString();
  }

  /** This node belongs to a cluster. To be called before the first replica is looked for. */
  public void belongsTo(NodeRecord cluster, NodeId self) {
    ClusterPath.open(system, cluster.clusterId(), self);
    member = new Member(self, cluster);
  }

  /**
   * Lets clients use this node as a relay. Only good connections are used, so that requests do not
   * pile up for a node that is slow or gone. Requests that have waited in a socket during a long
   * standstill are dropped, because a leader of release 0.8.0 would apply them after their ids have
   * expired.
   */
  public void openRelay(NodeRecord cluster, NodeId self, NodeState state) {
    RequestRelay.open(
        system,
        ClusterPath.relayName(cluster.clusterId(), self),
        (node, replica) ->
            Optional.ofNullable(state.map().named(node))
                .filter(any -> state.presence().connections().own().contains(node))
                .filter(any -> !state.standstill().mayHaveOldMessages())
                .map(target -> service(target, NODE + "/" + replica)));
  }

  /** Returns a replica as it is reached through a relay; empty until the cluster is known. */
  Optional<ActorRef<RaftPartition.Command>> through(
      MappedNode relay, MappedPartition partition, MappedReplica replica) {
    Member own = member;
    if (own == null) {
      return Optional.empty();
    }
    String name = name(partition, replica.id()) + own.cluster().nameSuffix();
    String path = ClusterPath.through(own.cluster().clusterId(), relay.id(), replica.node(), name);
    return Optional.of(ActorRefResolver.get(system).resolveActorRef(of(locate(relay)) + path));
  }

  /** Returns the {@linkplain NodeRecord#lineage lineage} of this node's cluster, if it has one. */
  List<String> lineage() {
    Member own = member;
    return own == null ? List.of() : own.cluster().lineage();
  }

  /** A replica on another node. */
  public ActorRef<RaftPartition.Command> replica(
      MappedNode node, MappedPartition partition, ReplicaId replica) {
    return service(node, path(partition, replica));
  }

  private String path(MappedPartition partition, ReplicaId replica) {
    Member own = member;
    return NODE + "/" + name(partition, replica) + (own == null ? "" : own.cluster().nameSuffix());
  }

  /**
   * The name of a replica's actor below that of the node. No two replicas have the same name on a
   * node. The same replica may be spawned again after a turn of its successor or predecessor, which
   * its {@link ClusterPath} allows for.
   */
  public static String name(MappedPartition partition, ReplicaId replica) {
    String name = REPLICA_PREFIX + partition.id().value();
    return partition.genesis().isFounder(replica) ? name : name + "-" + replica;
  }

  static boolean isReplicaName(String name) {
    return name.startsWith(REPLICA_PREFIX);
  }
}

package org.raftactors.cluster.node;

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
import org.raftactors.RaftPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.settings.Roster;
import org.raftactors.cluster.settings.RosterNode;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedNode;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.NodeStanding;
import org.raftactors.core.membership.ReplicaId;

/**
 * Addresses of the actors of nodes and partitions: fixed paths below the addresses of the nodes. No
 * registry has to be asked, and none can be wrong. All nodes' actor systems have the same name. The
 * address of a node that is configured counts more than the one in the cluster's map: so a cluster
 * finds itself again after all addresses have changed.
 */
public final class Addresses {

  /** The name of a node's actor below {@code /system}. */
  public static final String NODE = "raft-node";

  private final ActorSystem<?> system;
  private final Roster configured;
  private volatile String suffix = "";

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
  RosterNode locate(MappedNode node) {
    return configured
        .node(node.id())
        .orElseGet(() -> new RosterNode(node.id(), node.host(), node.port()));
  }

  /** All nodes to speak with, by id: those of the cluster and those that are configured. */
  public List<RosterNode> nodes(ClusterMap map) {
    Map<NodeId, RosterNode> nodes = new TreeMap<>();
    configured.nodes().forEach(node -> nodes.put(node.id(), node));
    for (MappedNode node : map.nodes()) {
      if (node.standing() == NodeStanding.GONE) {
        nodes.remove(node.id());
      } else {
        nodes.put(node.id(), locate(node));
      }
    }
    return List.copyOf(nodes.values());
  }

  /** The actor of a node. */
  public ActorRef<NodeCommand> actor(RosterNode node) {
    return ActorRefResolver.get(system).resolveActorRef(of(node) + "/system/" + NODE);
  }

  /** An actor that every node has under one name below {@code /system}. */
  public <T> ActorRef<T> service(MappedNode node, String name) {
    return ActorRefResolver.get(system).resolveActorRef(of(locate(node)) + "/system/" + name);
  }

  /** The actor of a node at an address that it gave itself; empty for one that cannot be. */
  Optional<ActorRef<NodeCommand>> actorAt(String address) {
    try {
      Address parsed = AddressFromURIString.parse(address);
      boolean isNode = parsed.system().equals(system.name()) && parsed.hasGlobalScope();
      return isNode
          ? Optional.of(ActorRefResolver.get(system).resolveActorRef(parsed + "/system/" + NODE))
          : Optional.empty();
    } catch (Exception noAddress) { // Scala throws a checked one without declaring it
      return Optional.empty();
    }
  }

  /**
   * Has remoting connect to the address of an actor. After a member of the Pekko cluster was
   * removed, it drops all other messages to that address until a new process there speaks first;
   * and a recovered node never does to a lost one.
   */
  void reconnect(ActorRef<?> actor) {
    system
        .classicSystem()
        .actorSelection(actor.path())
        .tell(new Identify(NODE), system.classicSystem().deadLetters());
  }

  /** This node at the address of its actor system. */
  public RosterNode self(NodeId id) {
    Address address = system.address();
    return new RosterNode(id, address.getHost().orElse(""), address.getPort().orElse(0));
  }

  /** The address of this node's actor system. */
  String own() {
    return system.address().toString();
  }

  /** Sets the end of all replicas' names, before the first one is looked for. */
  void nameReplicasWith(String clusterSuffix) {
    suffix = clusterSuffix;
  }

  /** A replica on another node. */
  public ActorRef<RaftPartition.Command> replica(
      MappedNode node, MappedPartition partition, ReplicaId replica) {
    return ActorRefResolver.get(system)
        .resolveActorRef(
            of(locate(node)) + "/system/" + NODE + "/" + name(partition, replica) + suffix);
  }

  /**
   * The name of a replica's actor below that of the node. Those of the first members are as in the
   * first release. No name is used twice on a node: remoting would go on to send to the actor that
   * had it before.
   */
  static String name(MappedPartition partition, ReplicaId replica) {
    String name = "p-" + partition.id().value();
    return partition.genesis().isFounder(replica) ? name : name + "-" + replica;
  }
}

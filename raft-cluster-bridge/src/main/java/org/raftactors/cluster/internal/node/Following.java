package org.raftactors.cluster.internal.node;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.runtime.state.NodeCommand.Hello;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.Sightings;
import org.raftactors.cluster.internal.support.settings.RosterNode;
import org.slf4j.Logger;

/**
 * Follows the other nodes of this cluster to new addresses, as part of the node's actor. This needs
 * no majority, and nothing is durable: a node that has moved writes its address into the map itself
 * once the system partition has a leader.
 *
 * <p>Only a node's own hello changes its address. What other nodes report about it is a hint, which
 * makes this node send a hello there. So nodes that have all moved find each other if each of them
 * knows the present address of one node that the others know, too.
 *
 * <p>A new address is ignored as long as the node is still heard at its old address, because one of
 * the two processes must then be running on a copy of the disk.
 *
 * <p>If a node's own address and all addresses in its {@code initial-nodes} have changed, the whole
 * cluster may be a copy. The node therefore does not contact the listed nodes at their previous
 * addresses, where the originals may run. This guard ends at the node's next restart, and does not
 * cover nodes that are not listed.
 */
final class Following {

  private final Logger log;
  private final Addresses addresses;
  private final NodeState state;
  private final Sightings sightings;
  private final Map<NodeId, RosterNode> hints = new HashMap<>();

  /**
   * True once this process has found that its settings share no address with the map. It may then
   * run on a copy of a cluster whose original is still at the addresses in the map. A hello to
   * those addresses would mix the two, because they have the same record and the same stores.
   */
  private boolean isRelocated;

  Following(Logger log, Addresses addresses, NodeState state) {
    this.log = log;
    this.addresses = addresses;
    this.state = state;
    this.sightings = addresses.sightings();
  }

  /** Takes in a hello that shows the record of this cluster. */
  void heard(Hello hello) {
    NodeId from = sender(hello).orElse(null);
    if (from == null) {
      return;
    }
    MappedNode known = state.map().node(from);
    RosterNode before = known == null ? null : addresses.locate(known);
    Optional<RosterNode> place =
        hello.stores().flatMap(news -> addresses.nodeAt(from, news.address()));
    sightings.heard(from, place);
    if (known != null && !addresses.locate(known).equals(before)) {
      log.info("node {} is followed to its new address, {}", before, addresses.locate(known));
    }
    hello.moved().orElse(Map.of()).forEach(this::hint);
  }

  /** A node that the map lacks has just joined, and requests may already be routed to it. */
  private Optional<NodeId> sender(Hello hello) {
    NodeId from;
    try {
      from = new NodeId(hello.greeting().from());
    } catch (IllegalArgumentException noNode) {
      return Optional.empty();
    }
    MappedNode known = state.map().node(from);
    boolean isMember =
        known == null
            || !state.isMapped()
            || (known.standing() != NodeStanding.GONE
                && known.store().equals(hello.greeting().store()));
    boolean isOther =
        hello.version() == NodeCommand.VERSION && !from.equals(state.presence().self());
    return isMember && isOther ? Optional.of(from) : Optional.empty();
  }

  private void hint(String name, String address) {
    MappedNode node = state.map().named(name);
    if (node != null && address != null) {
      addresses.nodeAt(node.id(), address).ifPresent(place -> hints.put(node.id(), place));
    }
  }

  /** Returns the addresses at which this node hears nodes that the map has elsewhere, by id. */
  Map<String, String> moved() {
    Map<String, String> moved = new TreeMap<>();
    for (MappedNode node : state.map().nodes()) {
      if (sightings.isRecent(node.id())) {
        sightings
            .place(node.id())
            .filter(place -> !place.equals(Addresses.mapped(node)))
            .ifPresent(place -> moved.put(node.id().value(), addresses.of(place).toString()));
      }
    }
    return moved;
  }

  /** Returns further addresses at which to greet the nodes that are not heard, for one round. */
  List<RosterNode> guesses() {
    isRelocated = isRelocated || sharesNoAddressWithMap();
    List<RosterNode> guesses = new ArrayList<>();
    for (MappedNode node : state.map().nodes()) {
      NodeId id = node.id();
      if (node.standing() != NodeStanding.GONE
          && !id.equals(state.presence().self())
          && !sightings.isRecent(id)) {
        Stream<RosterNode> recorded =
            state.presence().isPresent(id) ? Stream.empty() : recorded(node);
        Stream.concat(Stream.ofNullable(hints.get(id)), recorded)
            .filter(place -> !place.equals(addresses.locate(node)))
            .distinct()
            .forEach(guesses::add);
      }
    }
    hints.clear();
    return guesses;
  }

  private Stream<RosterNode> recorded(MappedNode node) {
    List<RosterNode> configured =
        addresses.configured(node).stream().flatMap(RosterNode::spellings).toList();
    return !configured.isEmpty() && isRelocated
        ? configured.stream()
        : Stream.concat(configured.stream(), Stream.of(Addresses.mapped(node)));
  }

  private boolean sharesNoAddressWithMap() {
    ClusterMap map = state.map();
    MappedNode own = map.node(state.presence().self());
    return own != null
        && !addresses.locate(own).equals(Addresses.mapped(own))
        && map.nodes().stream()
            .filter(node -> node.standing() != NodeStanding.GONE)
            .noneMatch(
                node -> addresses.configured(node).equals(Optional.of(Addresses.mapped(node))));
  }
}

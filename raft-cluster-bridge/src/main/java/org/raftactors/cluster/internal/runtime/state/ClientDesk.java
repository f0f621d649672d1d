package org.raftactors.cluster.internal.runtime.state;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.runtime.state.MapMessage.Detour;
import org.raftactors.cluster.internal.runtime.state.MapMessage.Introduction;
import org.raftactors.cluster.internal.runtime.state.MapMessage.PekkoMember;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.internal.support.formation.PekkoCluster;
import org.raftactors.cluster.internal.support.formation.PekkoCluster.Listed;
import org.raftactors.cluster.internal.support.settings.RosterNode;
import org.raftactors.internal.network.clientlink.ClientLinks;
import org.raftactors.internal.network.clientlink.ProbedLinks;
import org.raftactors.internal.support.monitoring.KeyTraffic;
import org.raftactors.internal.support.monitoring.ProjectionDelays;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * A node's answers to clients without a replica. It keeps only the addresses of the latest probes,
 * so clients can come and go. It belongs to the {@link MapCourier}.
 */
final class ClientDesk {

  /** A node accepts no more connections than this. */
  private static final int MOST_CLIENTS = 2_048;

  /** The time of each client's last probe, the oldest first. */
  private final Map<ActorRef<MapMessage>, Long> probedAt = new LinkedHashMap<>();

  private final ProcessEnvironment process;
  private final NodeState state;
  private final Addresses addresses;
  private final ActorRef<MapCourier.Command> courier;
  private final ProbedLinks links;
  private final KeyTraffic traffic;
  private final PekkoCluster cluster;
  private final ProjectionDelays projections;
  private final long maxEntryBytes;

  ClientDesk(
      ActorSystem<?> system,
      NodeState state,
      Addresses addresses,
      ActorRef<MapCourier.Command> courier) {
    this.process = ProcessEnvironment.of(system);
    this.state = state;
    this.addresses = addresses;
    this.courier = courier;
    this.links = ClientLinks.get(system).toClients();
    this.traffic = KeyTraffic.get(system);
    this.cluster = new PekkoCluster(NodeEnvironment.membership(system));
    this.projections = ProjectionDelays.get(system);
    this.maxEntryBytes =
        system.settings().config().getBytes("raft-actors.partition.max-entry-bytes");
  }

  /** Answers a probe. */
  void introduceTo(ActorRef<MapMessage> client, Optional<MapMessage.LinkOfClient> link) {
    addresses.watchConnections(client);
    links.heard(
        state.presence().self().value(),
        link.map(MapMessage.LinkOfClient::name).orElse(""),
        client.path().address(),
        link.map(MapMessage.LinkOfClient::offer),
        () -> courier.tell(new MapCourier.Reintroduce(client)));
    client.tell(introduction(client));
    probedAt.remove(client);
    probedAt.put(client, process.nanoTime());
    forgetOldClients();
  }

  /** If this node stops, lets its clients turn to other nodes before their next probes. */
  void announceStop() {
    forgetOldClients();
    if (state.isStopping() && !probedAt.isEmpty()) {
      probedAt.keySet().forEach(client -> client.tell(introduction(client)));
      probedAt.clear();
    }
  }

  private void forgetOldClients() {
    long now = process.nanoTime();
    Iterator<Long> times = probedAt.values().iterator();
    while (times.hasNext()
        && (now - times.next() > ProbedLinks.REMEMBERED || probedAt.size() > MOST_CLIENTS)) {
      times.remove();
    }
  }

  /** Names the cluster only after the start, since the node's first map may be a guess before. */
  Introduction introduction(ActorRef<MapMessage> client) {
    boolean serves =
        state.started().isDone()
            && !state.started().isCompletedExceptionally()
            && !state.refused().isDone();
    ClusterMap map = state.decided();
    Presence presence = state.presence();
    return new Introduction(
        presence.self().value(),
        serves ? addresses.lineage() : List.of(),
        map.version(),
        detours(map),
        List.copyOf(presence.announcements().of(presence.self()).orElse(Map.of()).keySet()),
        presence.announcements().ownTypes(),
        maxEntryBytes,
        courier.narrow(),
        !NodeRoutes.keepsUp(presence.conditions().disk(presence.self()))
            || state.isStopping()
            || presence.conditions().isStopping(presence.self()),
        Optional.of(presence.connections().own()),
        Optional.of(guesses(map)).filter(guesses -> !guesses.isEmpty()),
        serves && state.mayBeUneven(),
        Optional.of(meet(client)),
        links.offerFor(client.path().address()));
  }

  /** Looks for a client in this node's Pekko cluster, and notes it if it has the role of a node. */
  private PekkoMember meet(ActorRef<MapMessage> client) {
    Optional<Listed> listed = cluster.memberAt(client.path().address());
    listed.filter(Listed::hasNodeRole).ifPresent(state::showClientWithNodeRole);
    return new PekkoMember(cluster.uid(), cluster.isActive(), listed.isPresent());
  }

  /** A node that is cut off from a moved node may not have the map with the new address. */
  private List<Detour> guesses(ClusterMap map) {
    List<Detour> guesses = new ArrayList<>();
    for (MappedNode node : map.nodes()) {
      RosterNode at = addresses.locate(node);
      if (node.standing() != NodeStanding.GONE
          && !addresses.sightings().isRecent(node.id())
          && !at.equals(Addresses.mapped(node))) {
        guesses.add(new Detour(node.id().value(), at.host(), at.port()));
      }
    }
    return guesses;
  }

  private List<Detour> detours(ClusterMap map) {
    Sightings sightings = addresses.sightings();
    List<Detour> detours = new ArrayList<>();
    for (MappedNode node : map.nodes()) {
      if (sightings.isRecent(node.id())) {
        RosterNode at = addresses.locate(node);
        if (!at.equals(Addresses.mapped(node))) {
          detours.add(new Detour(node.id().value(), at.host(), at.port()));
        }
      }
    }
    return detours;
  }

  void count(MapMessage.Load load) {
    if (load.cluster().equals(state.clusterId())) {
      traffic.sawElsewhere(load.requests(), load.positions());
      load.projection().ifPresent(projections::heard);
    }
  }
}

package org.raftactors.cluster.internal.runtime.state;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.support.settings.RosterNode;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.security.NodeDirectory;
import org.raftactors.internal.support.security.NodeSecurity;
import org.raftactors.internal.support.security.NodeTls;

/**
 * Tells TLS which node belongs at an address and to a replica, by the map. For any thread.
 *
 * <p>A node that opens a connection of remoting expects the node that the settings or the map list
 * at that address. If they list no node there, any node id is accepted. While the listed node is
 * silent, every node of the cluster is accepted, because it may have moved to that address. A
 * client without a replica follows the same rules.
 *
 * <p>On a replication link, both ends check each message. The certificate must name the node that
 * holds the other replica, unless the local map does not know that replica.
 *
 * <p>The certificate of an incoming connection of remoting may name any node. Pekko reveals neither
 * the connection that a message came from nor the address of a connection, so a claimed sender
 * cannot be compared with a certificate. For the same reason, the log shows no address when such a
 * connection is refused.
 */
public final class CertifiedNodes implements NodeDirectory {

  private record Index(@Nullable ClusterMap map, Map<Long, MappedPartition> groups) {}

  private final Addresses addresses;
  private final NodeState state;
  private volatile String clusterId = "";
  private volatile Index index = new Index(null, Map.of());

  private CertifiedNodes(Addresses addresses, NodeState state) {
    this.addresses = addresses;
    this.state = state;
  }

  /** Makes TLS, if there is any, go by the map of a node. */
  public static void install(ActorSystem<?> system, Addresses addresses, NodeState state) {
    Optional<NodeTls> tls = NodeSecurity.get(system).tls();
    if (tls.isPresent()) {
      CertifiedNodes nodes = new CertifiedNodes(addresses, state);
      var unused = state.started().thenAccept(id -> nodes.clusterId = id);
      tls.get().expect(nodes);
    }
  }

  /**
   * Another node of the cluster may have moved to the address of a silent node. Its hello would say
   * so, but remoting delivers nothing from it until this node has connected to that address.
   */
  @Override
  public Set<String> nodesAt(String host, int port) {
    List<RosterNode> all = addresses.nodes(state.map());
    List<RosterNode> listed = all.stream().filter(node -> node.isAt(host, port)).toList();
    boolean mayBeTaken =
        !listed.isEmpty()
            && listed.stream().noneMatch(node -> state.presence().isPresent(node.id()));
    return Stream.concat(listed.stream(), mayBeTaken ? all.stream() : Stream.empty())
        .map(node -> node.id().value())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  @Override
  public @Nullable String nodeOf(long group, ReplicaId replica) {
    MappedPartition partition = clusterId.isEmpty() ? null : groups().get(group);
    MappedReplica mapped = partition == null ? null : partition.replica(replica);
    return mapped == null ? null : mapped.node().value();
  }

  @SuppressWarnings("ReferenceEquality") // each change makes a new one, perhaps of the same version
  private Map<Long, MappedPartition> groups() {
    ClusterMap map = state.map();
    Index present = index;
    if (present.map() != map) {
      Map<Long, MappedPartition> groups = new HashMap<>();
      Stream.concat(Stream.of(map.system()), map.partitions().all().stream())
          .forEach(each -> groups.put(NodeDirectory.group(clusterId, each.id()), each));
      present = new Index(map, groups);
      index = present;
    }
    return present.groups();
  }
}

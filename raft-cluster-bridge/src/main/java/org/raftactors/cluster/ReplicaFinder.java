package org.raftactors.cluster;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.PartitionGoneException;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.node.NodeRoutes;
import org.raftactors.cluster.node.NodeState;
import org.raftactors.cluster.node.Presence;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.MappedReplica;

/** Lists the replicas of a partition by the node's present map. Keeps nothing; for any thread. */
final class ReplicaFinder {
  private final NodeState state;
  private final NodeRoutes routes;

  ReplicaFinder(NodeState state, NodeRoutes routes) {
    this.state = state;
    this.routes = routes;
  }

  /** All replicas; none until the node knows its cluster. */
  List<ActorRef<RaftPartition.Command>> all(PartitionId partition) {
    return find(partition, node -> true);
  }

  /** Has all replicas on this node started soon, asked or not. */
  void startAll() {
    state.deferred().needAll();
  }

  /** The replicas that serve streams: this node's first, then those on nodes that are heard. */
  List<ActorRef<RaftPartition.Command>> feeds(PartitionId partition) {
    if (state.isMapped() && !state.stopped().isDone()) {
      ClusterMap map = state.map();
      if (map.isGone(partition)) {
        throw new PartitionGoneException(partition);
      } else if (map.partition(partition) == null && partition.value() <= map.lastPartition()) {
        return List.of(); // a stream learns of a child before the map has it
      }
    }
    return find(partition, node -> !state.releases().isFirstRelease(node));
  }

  private List<ActorRef<RaftPartition.Command>> find(PartitionId id, Predicate<NodeId> wanted) {
    Presence presence = state.presence();
    if (state.stopped().isDone()) {
      throw new IllegalStateException("node " + presence.self() + " has stopped");
    }
    // Until then, neither this node's replicas nor the names of the others are known.
    if (!state.isMapped() || !state.started().isDone()) {
      return List.of();
    }
    MappedPartition partition = state.map().partitions().get(id);
    if (partition == null) {
      throw state.noSuchPartition(id);
    }
    return partition.replicas().stream()
        .filter(replica -> wanted.test(replica.node()))
        .sorted(
            Comparator.comparing((MappedReplica replica) -> !replica.node().equals(presence.self()))
                .thenComparing(replica -> !presence.isPresent(replica.node())))
        .flatMap(replica -> routes.replica(id, replica.id()).stream())
        .toList();
  }
}

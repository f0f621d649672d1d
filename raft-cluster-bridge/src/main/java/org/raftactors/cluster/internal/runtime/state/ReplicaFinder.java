package org.raftactors.cluster.internal.runtime.state;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.PartitionGoneException;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;

/**
 * Lists the replicas of a partition by the node's present map. Nothing is durable; for any thread.
 */
public final class ReplicaFinder {
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final NodeState state;
  private final NodeRoutes routes;
  private final Supplier<Optional<MapChanges>> changes;
  private final AtomicBoolean confirming = new AtomicBoolean();

  /** True once the map has caught up: a node that starts goes through its old maps again. */
  private volatile boolean confirmed;

  public ReplicaFinder(NodeState state, NodeRoutes routes, Supplier<Optional<MapChanges>> changes) {
    this.changes = changes;
    this.state = state;
    this.routes = routes;
  }

  /** All replicas; none until the node knows its cluster. */
  public List<ActorRef<RaftPartition.Command>> all(PartitionId partition) {
    return find(partition);
  }

  /** Has all replicas on this node started soon, asked or not. */
  public void startAll() {
    state.deferred().needAll();
  }

  /** The replicas that serve streams: those on well nodes first, beginning with this node. */
  public List<ActorRef<RaftPartition.Command>> feeds(PartitionId partition) {
    if (state.isMapped() && !state.stopped().isDone()) {
      ClusterMap map = state.map();
      if (map.isGone(partition)) {
        throw new PartitionGoneException(partition);
      } else if (map.partition(partition) == null && partition.value() <= map.lastPartition()) {
        return List.of(); // a stream learns of a child before the map has it
      }
    }
    return find(partition);
  }

  private List<ActorRef<RaftPartition.Command>> find(PartitionId id) {
    Presence presence = state.presence();
    if (state.stopped().isDone()) {
      throw new IllegalStateException("node " + presence.self() + " has stopped");
    }
    // Until then, neither this node's replicas nor the names of the others are known.
    if (!state.isMapped() || !state.started().isDone()) {
      return List.of();
    }
    boolean mayBeOld = !confirmed; // read before the map
    ClusterMap map = state.map();
    MappedPartition partition = map.partitions().get(id);
    if (partition == null) {
      if (mayBeOld) {
        changes.get().ifPresent(this::confirm);
        return List.of();
      }
      throw state.noSuchPartition(id);
    }
    return partition.replicas().stream()
        .sorted(
            Comparator.comparing((MappedReplica replica) -> !routes.isWell(replica))
                .thenComparing(replica -> !replica.node().equals(presence.self()))
                .thenComparing(replica -> !presence.isPresent(replica.node())))
        .flatMap(replica -> routes.replica(id, replica.id()).stream())
        .toList();
  }

  private void confirm(MapChanges asked) {
    if (confirming.compareAndSet(false, true)) {
      var unused =
          asked
              .latest(PATIENCE)
              .whenComplete(
                  (map, failure) -> {
                    confirmed = failure == null;
                    confirming.set(confirmed);
                  });
    }
  }
}

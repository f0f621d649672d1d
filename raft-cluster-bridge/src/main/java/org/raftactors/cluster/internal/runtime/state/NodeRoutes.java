package org.raftactors.cluster.internal.runtime.state;

import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.client.routing.Routes;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.support.disk.DiskVerdict;
import org.raftactors.core.membership.ReplicaId;

/** Replicas by the map that a node goes by. */
public final class NodeRoutes implements Routes {

  private final NodeId self;
  private final NodeState state;
  private final ReplicaRefs others;
  private final Supplier<ClusterMap> maps;

  /** Routes from one node. */
  public NodeRoutes(NodeId self, NodeState state, ReplicaRefs others) {
    this(self, state, others, state::map);
  }

  private NodeRoutes(NodeId self, NodeState state, ReplicaRefs others, Supplier<ClusterMap> maps) {
    this.self = self;
    this.state = state;
    this.others = others;
    this.maps = maps;
  }

  /** The routes for the application's requests, which also go by a map from another node. */
  public NodeRoutes forClients() {
    return new NodeRoutes(self, state, others.goingBy(state::routingMap), state::routingMap);
  }

  /**
   * Runs an action after each change of the partitions in a node's map, and for each fetched one.
   */
  @SuppressWarnings("ReferenceEquality") // each such change makes a new table
  public static void watch(NodeState state, Executor executor, Runnable action) {
    state.borrowings().add(executor, (old, map) -> action.run());
    state.listen(
        executor,
        (old, map) -> {
          if (old.partitions() != map.partitions()) {
            action.run();
          }
        });
  }

  @Override
  public ClusterMap map() {
    return maps.get();
  }

  @Override
  public boolean isStarted() {
    return state.isMapped();
  }

  @Override
  public boolean awaitsItsReplicas() {
    return !state.started().isDone();
  }

  @Override
  public ReplicaId nearest(MappedPartition partition) {
    MappedReplica mine = partition.replicaOn(self);
    if (mine != null && isHere(partition)) {
      return mine.id();
    }
    Presence presence = state.presence();
    return partition.replicas().stream()
        .filter(each -> !each.node().equals(self))
        .filter(each -> each.role() != ReplicaRole.LEAVING && presence.isPresent(each.node()))
        .filter(each -> !lacks(each.node(), partition.id()))
        .min(
            Comparator.comparingInt(
                each ->
                    (presence.isSuspected(each.node()) ? 2 : 0)
                        + (showsNoTrouble(each.node()) ? 0 : 1)))
        .orElse(partition.replicas().get(0))
        .id();
  }

  @Override
  public boolean isWell(MappedReplica replica) {
    NodeId node = replica.node();
    return showsNoTrouble(node) && (node.equals(self) || !state.presence().isSuspected(node));
  }

  @Override
  public boolean hasLostLink(PartitionId partition, ReplicaId replica) {
    MappedPartition mapped = map().partition(partition);
    MappedReplica found = mapped == null ? null : mapped.replica(replica);
    return found != null && state.presence().hasLostLink(found.node());
  }

  /** Leaves Pekko's suspicion out, which the gossip of one deaf node casts on all nodes. */
  private boolean showsNoTrouble(NodeId node) {
    Presence presence = state.presence();
    return presence.isPresent(node)
        && !presence.hasLostLink(node)
        && !presence.connections().isMissed(node)
        && keepsUp(presence.conditions().disk(node))
        && (node.equals(self) || !presence.conditions().isStopping(node));
  }

  /** Tells whether a follower on a disk applies new entries soon, which its readers wait for. */
  static boolean keepsUp(DiskVerdict disk) {
    return disk.stores() && !disk.isSlow();
  }

  /** A replica that only the map of another node names has not been started. */
  @Override
  public boolean isHere(MappedPartition partition) {
    MappedReplica mine = partition.replicaOn(self);
    MappedPartition hosted = state.map().partition(partition.id());
    return mine != null
        && hosted != null
        && hosted.replica(mine.id()) != null
        && !lacks(self, partition.id());
  }

  @Override
  public Optional<ActorRef<RaftPartition.Command>> forRequests(
      PartitionId partition, ReplicaId replica) {
    Optional<ActorRef<RaftPartition.Command>> relayed = others.relayed(partition, replica);
    return relayed.isPresent() && state.isMapped() ? relayed : replica(partition, replica);
  }

  private boolean lacks(NodeId node, PartitionId partition) {
    return state.presence().announcements().lacks(node, partition);
  }

  @Override
  public Optional<ActorRef<RaftPartition.Command>> replica(
      PartitionId partition, ReplicaId replica) {
    if (!state.isMapped()) {
      return Optional.empty(); // nobody knows yet to which partition a key belongs
    }
    MappedPartition found = map().partition(partition);
    MappedReplica mine = found == null ? null : found.replicaOn(self);
    NodeState.Replica running = state.replicas().get(partition); // It may be the predecessor.
    return mine != null
            && (mine.id().equals(replica) || (running != null && running.id().equals(replica)))
        ? state.replica(partition)
        : others.find(partition, replica);
  }
}

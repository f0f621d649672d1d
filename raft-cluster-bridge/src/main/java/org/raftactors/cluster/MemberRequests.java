package org.raftactors.cluster;

import static org.raftactors.cluster.internal.operations.partitions.ChangeOutcomes.refused;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeState;

/**
 * Turns the requests of a {@link RaftCluster} about nodes and replicas into commands of the system
 * partition. A request that the map fulfils already becomes no command. Thread-safe.
 */
final class MemberRequests {

  /** Proposes the command that a function derives from the map, and returns the decision. */
  interface Proposer {
    CompletionStage<ClusterChange> propose(Function<ClusterMap, Optional<SystemCommand>> change);
  }

  private final NodeState state;
  private final Addresses addresses;
  private final Proposer proposer;

  MemberRequests(NodeState state, Addresses addresses, Proposer proposer) {
    this.state = state;
    this.addresses = addresses;
    this.proposer = proposer;
  }

  CompletionStage<ClusterChange> leaveWithFewerReplicas(NodeId node) {
    return change(
        node,
        (map, known) -> {
          long others =
              map.nodes().stream()
                  .filter(each -> each.standing() == NodeStanding.UP)
                  .filter(each -> !each.id().equals(node))
                  .count();
          int factor = (int) Math.max(1, Math.min(others, map.replicationFactor()));
          return known.standing() == NodeStanding.GONE || known.standing() == NodeStanding.LEAVING
              ? Optional.empty()
              : Optional.of(
                  new SystemCommand.PutNode(
                      map.version(), known.as(NodeStanding.LEAVING), Optional.of(factor)));
        });
  }

  static Optional<SystemCommand> learner(ClusterMap map, PartitionId partition, NodeId node) {
    MappedPartition known = map.partition(partition);
    boolean isThere = known != null && known.replicaOn(node) != null;
    return isThere
        ? Optional.empty()
        : Optional.of(
            new SystemCommand.Assign(
                map.version(),
                partition,
                Optional.of(new SystemCommand.NewReplica(node, ReplicaRole.LEARNER)),
                Optional.empty()));
  }

  CompletionStage<ClusterChange> removeLearner(PartitionId partition, NodeId node) {
    return proposer.propose(
        map ->
            Optional.ofNullable(map.partition(partition))
                .map(known -> known.replicaOn(node))
                .filter(replica -> replica.role() == ReplicaRole.LEARNER)
                .map(
                    replica ->
                        new SystemCommand.Assign(
                            map.version(),
                            partition,
                            Optional.empty(),
                            Optional.of(replica.id()))));
  }

  CompletionStage<ClusterChange> replicate(int factor) {
    return proposer.propose(
        map ->
            map.replicationFactor() == factor
                ? Optional.empty()
                : Optional.of(factor(map, factor)));
  }

  private static SystemCommand factor(ClusterMap map, long factor) {
    return new SystemCommand.PutSetting(
        map.version(), ClusterMap.REPLICATION_FACTOR, String.valueOf(factor));
  }

  CompletionStage<ClusterChange> change(
      NodeId node, Function<MappedNode, MappedNode> changed, @Nullable NodeStanding end) {
    MappedNode present = state.map().node(node);
    if (present != null && present.standing() == NodeStanding.GONE && end == null) {
      return refused(
          ClusterChange.Reason.INVALID, "node " + node + " has left the cluster for good");
    }
    return change(
        node,
        (map, known) -> {
          MappedNode wanted = known.standing() == end ? known : changed.apply(known);
          return wanted.equals(known)
              ? Optional.empty()
              : Optional.of(new SystemCommand.PutNode(map.version(), wanted));
        });
  }

  private CompletionStage<ClusterChange> change(
      NodeId node, BiFunction<ClusterMap, MappedNode, Optional<SystemCommand>> command) {
    if (isUnknown(node)) {
      return noSuchNode(node);
    }
    // A node that has only the initial map learns during the request which nodes there are.
    return proposer
        .propose(
            map -> {
              MappedNode known = map.node(node);
              return known == null
                  ? Optional.empty()
                  : command.apply(map, addresses.withAddress(known));
            })
        .thenCompose(
            outcome ->
                outcome instanceof ClusterChange.Accepted && isUnknown(node)
                    ? noSuchNode(node)
                    : CompletableFuture.completedStage(outcome));
  }

  boolean isUnknown(NodeId node) {
    return state.map().version() > 0 && state.map().node(node) == null;
  }

  CompletionStage<ClusterChange> noSuchNode(NodeId node) {
    List<NodeId> known =
        state.map().nodes().stream()
            .filter(each -> each.standing() != NodeStanding.GONE)
            .map(MappedNode::id)
            .toList();
    return refused(
        ClusterChange.Reason.NO_SUCH_NODE,
        "there is no node %s: there are %s".formatted(node, known));
  }
}

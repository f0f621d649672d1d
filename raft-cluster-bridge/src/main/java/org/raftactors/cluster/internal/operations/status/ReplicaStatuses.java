package org.raftactors.cluster.internal.operations.status;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.internal.client.StatusQuestion;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.pekko.OwnActors;

/**
 * Asks the replicas on this node how they are; of many, only those that are not at rest. Keeps
 * nothing.
 */
public final class ReplicaStatuses {

  private ReplicaStatuses() {}

  /**
   * Asks all of them, but for that of the system partition.
   *
   * @param timeout for each answer
   * @return by partition, without those that have left the node meanwhile; fails if one that runs
   *     does not answer in time
   */
  public static CompletionStage<List<PartitionStatus>> of(
      ActorSystem<?> system, NodeState state, Duration timeout) {
    return of(system, state, state.partitions().keySet(), timeout);
  }

  /**
   * The same for those that the readiness of the node depends on. After a start, that is the system
   * partition alone until it has replayed the map.
   */
  public static CompletionStage<List<PartitionStatus>> forHealth(
      ActorSystem<?> system, NodeState state, Duration timeout) {
    ActorRef<RaftPartition.Command> own = state.replica(ClusterMap.SYSTEM).orElse(null);
    if (own == null || state.arrivals().hadItsMap()) {
      return ofServing(system, state, timeout);
    }
    return one(system, state, ClusterMap.SYSTEM, own, timeout)
        .thenComposeAsync(
            status -> {
              if (status.caughtUp()) {
                state.arrivals().markMapReplayed();
              }
              return replays(status)
                  ? CompletableFuture.completedStage(List.of(status))
                  : ofServing(system, state, timeout);
            },
            OwnActors.executor(system));
  }

  /** Needs no leader: the other partitions serve also while the system partition has none. */
  private static boolean replays(PartitionStatus status) {
    return status.state() != PartitionStatus.State.RUNNING
        || (status.leader().isPresent()
            ? !status.caughtUp()
            : !status.caughtUp() && status.appliedIndex() < status.commitIndex());
  }

  private static CompletionStage<List<PartitionStatus>> ofServing(
      ActorSystem<?> system, NodeState state, Duration timeout) {
    return of(
        system,
        state,
        watched(system, state).stream().filter(id -> serves(state, id)).toList(),
        timeout);
  }

  /** Leaves out partitions that are just coming or going: they do so on all their nodes at once. */
  private static boolean serves(NodeState state, PartitionId id) {
    MappedPartition partition = state.map().partition(id);
    return partition != null
        && !partition.isRetired()
        && !state.arrivals().isInGrace(id)
        && !movesIn(state, partition);
  }

  /** Tells whether an open move adds the replica here to a node that serves already. */
  private static boolean movesIn(NodeState state, MappedPartition partition) {
    MappedReplica mine = partition.replicaOn(state.presence().self());
    return state.arrivals().hadItsShare()
        && mine != null
        && partition.move().isPresent()
        && mine.id().value() == partition.lastReplica()
        && !partition.genesis().isFounder(mine.id());
  }

  private static Set<PartitionId> watched(ActorSystem<?> system, NodeState state) {
    if (!state.isLarge()) {
      return state.partitions().keySet();
    }
    // The first one counts also before its actor has told the monitor.
    Set<PartitionId> ids = new HashSet<>(Set.of(new PartitionId(1)));
    Monitor.get(system).active().forEach(status -> ids.add(status.partition()));
    ids.removeIf(state.deferred()::isUnfinished);
    return ids;
  }

  private static CompletionStage<List<PartitionStatus>> of(
      ActorSystem<?> system, NodeState state, Collection<PartitionId> ids, Duration timeout) {
    List<CompletableFuture<Optional<PartitionStatus>>> asked = new ArrayList<>();
    for (PartitionId id : ids) {
      ActorRef<RaftPartition.Command> replica = state.partitions().get(id);
      if (replica != null) {
        asked.add(
            one(system, state, id, replica, timeout)
                .handle((status, failure) -> result(state, id, replica, status, failure))
                .toCompletableFuture());
      }
    }
    return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
        .thenApplyAsync(
            all ->
                asked.stream()
                    .flatMap(each -> each.join().stream())
                    .sorted(Comparator.comparing(PartitionStatus::partition))
                    .toList(),
            OwnActors.executor(system));
  }

  static CompletionStage<PartitionStatus> one(
      ActorSystem<?> system,
      NodeState state,
      PartitionId id,
      ActorRef<RaftPartition.Command> replica,
      Duration timeout) {
    Optional<PartitionStatus> known =
        state.isLarge() ? Monitor.get(system).atRest(id) : Optional.empty();
    return known.isPresent()
        ? CompletableFuture.completedStage(known.get())
        : StatusQuestion.ask(replica, timeout, system);
  }

  private static Optional<PartitionStatus> result(
      NodeState state,
      PartitionId partition,
      ActorRef<RaftPartition.Command> replica,
      @Nullable PartitionStatus status,
      @Nullable Throwable failure) {
    if (status == null && replica.equals(state.partitions().get(partition))) {
      throw new CompletionException(failure);
    }
    return Optional.ofNullable(status);
  }
}

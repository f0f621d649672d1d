package org.raftactors.cluster.internal.operations.archive;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.operations.backup.OwnSnapshots;
import org.raftactors.cluster.internal.operations.backup.SnapshotFetcher;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.RollCall;
import org.raftactors.cluster.internal.runtime.state.SystemLeadership;
import org.raftactors.cluster.internal.support.settings.ArchiveSettings;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.ReplicaSample;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * The node around the log archive.
 *
 * @param snapshots may be called once the node has started
 */
public record Surroundings(
    ActorSystem<?> system,
    ArchiveSettings settings,
    NodeState state,
    Addresses addresses,
    MapChanges changes,
    OwnSnapshots ownSnapshots,
    Supplier<SnapshotFetcher> snapshots) {

  ProcessEnvironment process() {
    return ProcessEnvironment.of(system);
  }

  /** Returns the agents of this node and of the nodes that it hears. */
  List<ActorRef<ArchiveMessage.Request>> agents() {
    return RollCall.ofPresent(state, state.map()).nodes().stream()
        .map(node -> addresses.<ArchiveMessage.Request>service(node, ArchiveAgent.NAME))
        .toList();
  }

  boolean isAnyStopping() {
    return RollCall.ofPresent(state, state.map()).nodes().stream()
        .map(MappedNode::id)
        .anyMatch(state.presence().conditions()::isStopping);
  }

  /**
   * Waits for a stage, as {@link CompletableFuture#join} does.
   *
   * @throws CancellationException if the node stops first, whose actor system may complete nothing
   */
  <T> T join(CompletionStage<T> stage) throws InterruptedException {
    CompletableFuture<T> future = stage.toCompletableFuture();
    while (!process().await(future, Duration.ofMillis(500))) {
      if (state.stopped().isDone()) {
        throw new CancellationException("the node has stopped");
      }
    }
    return future.join();
  }

  /** Waits for a stage, and returns nothing if it fails. */
  <T> Optional<T> attempt(CompletionStage<T> stage) throws InterruptedException {
    return join(stage.handle((result, failure) -> Optional.ofNullable(result)));
  }

  boolean isSelf(NodeId node) {
    return node.equals(state.presence().self());
  }

  /** Returns the term in which this node leads the system partition, or 0. */
  long leadingTerm() {
    return Monitor.get(system)
        .replica(ClusterMap.SYSTEM)
        .map(ReplicaSample::status)
        .filter(status -> SystemLeadership.byStatus(status) && !state.stopped().isDone())
        .map(PartitionStatus::term)
        .orElse(0L);
  }
}

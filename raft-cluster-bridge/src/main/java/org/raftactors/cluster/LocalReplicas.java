package org.raftactors.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.SnapshotResult;
import org.raftactors.TakeSnapshot;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.operations.moves.NodePlacement;
import org.raftactors.cluster.internal.operations.purge.NodeBuild;
import org.raftactors.cluster.internal.operations.purge.NodePurge;
import org.raftactors.cluster.internal.operations.status.ApplicationHealth;
import org.raftactors.cluster.internal.operations.status.Health;
import org.raftactors.cluster.internal.operations.status.ReplicaStatuses;
import org.raftactors.cluster.internal.operations.status.SharedFailures;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.formation.Membership;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.internal.actor.machine.StartProgress;
import org.raftactors.internal.commands.snapshot.TimerLimit;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.persistence.rocksdb.ScrubReport;

/** Carries out the requests of {@link RaftNode} that concern only the replicas on this node. */
record LocalReplicas(
    ActorSystem<?> system,
    NodeSettings settings,
    NodeState state,
    NodePlacement placement,
    NodeLifecycle lifecycle,
    SharedFailures sharedFailures,
    AtomicReference<NodePurge> lastPurge) {

  /** See {@link RaftNode#takeSnapshot}. */
  CompletionStage<SnapshotResult> takeSnapshot(PartitionId partition, Duration within) {
    Optional<ActorRef<RaftPartition.Command>> replica =
        Optional.ofNullable(state.partitions().get(partition));
    return replica.isEmpty()
        ? CompletableFuture.completedStage(
            new SnapshotResult.NotTaken(
                SnapshotResult.Reason.RESTORING, "no replica of " + partition + " runs here"))
        : DirectAsk.detached(replica.get(), TakeSnapshot::asItIs, TimerLimit.cut(within), system);
  }

  /** See {@link RaftNode#scrub}. */
  CompletionStage<ScrubReport> scrub() {
    RocksDbStore store = lifecycle.store();
    return store == null
        ? CompletableFuture.failedStage(
            new IllegalStateException("node " + settings.self() + " has not been started"))
        : store.scrub();
  }

  /** See {@link RaftNode#purge}. */
  synchronized NodePurge purge(Duration grace, Callable<String> views) {
    if (grace.isNegative() || grace.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          "grace is " + grace.toSeconds() + " s, but must be from 0 to a day");
    }
    NodePurge purge = new NodePurge(system, running());
    NodePurge last = lastPurge.get();
    if (last != null && !last.status().step().isEmpty()) {
      throw new IllegalStateException("an earlier purge is still " + last.status().step());
    }
    purge.begin(grace, views);
    lastPurge.set(purge);
    return purge;
  }

  NodeBuild build() {
    NodePurge.Node node = running();
    String run = Long.toHexString(Membership.of(system).selfMember().uniqueAddress().longUid());
    return NodeBuild.of(system, node, Objects.requireNonNull(lifecycle.applications()), run);
  }

  private NodePurge.Node running() {
    RocksDbStore store = lifecycle.store();
    if (store == null || !state.started().isDone() || state.stopped().isDone()) {
      throw new IllegalStateException("node " + settings.self() + " does not run");
    }
    var changes = lifecycle.changes().orElseThrow();
    return new NodePurge.Node(
        settings.self(), state, changes, store, lifecycle.partitionSettings());
  }

  /** See {@link RaftNode#health} and {@link RaftNode#healthIgnoringLeaderless}. */
  CompletionStage<NodeHealth> health(boolean mayIgnoreLeaderless) {
    Optional<NodeHealth> notRunning = Health.unlessRunning(system, state);
    if (notRunning.isPresent()) {
      return CompletableFuture.completedStage(notRunning.get());
    }
    boolean ignores = mayIgnoreLeaderless && !Health.isCutOff(state);
    return ReplicaStatuses.forHealth(system, state, settings.describeTimeout())
        .thenApply(all -> ApplicationHealth.counted(all, state.map(), Monitor.get(system)))
        .thenCompose(counted -> sharedFailures.without(counted, ignores))
        .handle(
            (statuses, failure) -> {
              List<String> problems =
                  failure == null
                      ? Health.problems(
                          statuses,
                          StartProgress.of(system),
                          lifecycle.partitionSettings().snapshots().directory(),
                          Health.withStateStore(
                              system, Health.byTheMap(state, placement::nextChange, ignores)),
                          lifecycle.store())
                      : List.of("a replica did not say how it is: " + failure);
              return new NodeHealth(
                  true, problems.isEmpty(), problems.stream().map(LogText::withoutQuotes).toList());
            });
  }
}

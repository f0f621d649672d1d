package org.raftactors.cluster.internal.operations.reshape;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotResult;
import org.raftactors.TakeSnapshot;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.operations.backup.OwnSnapshots;
import org.raftactors.cluster.internal.operations.backup.SnapshotLender;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.commands.snapshot.TimerLimit;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.snapshot.SnapshotStore;

/**
 * Opens the snapshots of the sealed replicas on this node. A request that comes shortly before the
 * seal waits for it, so that copying begins at once. Nothing is durable. For any thread.
 */
final class SealedSnapshots implements SnapshotLender.Snapshots {

  /** The name of the actor below {@code /system} that lends them. */
  static final String LENDER = "raft-sealed-snapshots";

  private static final Duration SEAL_WAIT = Duration.ofSeconds(1);

  private record Waiter(PartitionId partition, CompletableFuture<Boolean> isSealed) {}

  private final ActorSystem<?> system;
  private final ProcessEnvironment process;

  private final PartitionSettings settings;
  private final NodeState state;
  private final Set<PartitionId> sealed = ConcurrentHashMap.newKeySet();
  private final Set<Waiter> waiters;

  SealedSnapshots(ActorSystem<?> system, PartitionSettings settings, NodeState state) {
    this.system = system;
    this.process = ProcessEnvironment.of(system);
    this.waiters = process.newConcurrentSet();
    this.settings = settings;
    this.state = state;
  }

  /** Notes whether the state machine of a replica is behind a seal. */
  void set(PartitionId partition, boolean isSealed) {
    if (isSealed) {
      sealed.add(partition);
      release();
    } else {
      sealed.remove(partition);
    }
  }

  private void release() {
    waiters.stream()
        .filter(each -> sealed.contains(each.partition()))
        .forEach(each -> each.isSealed().complete(true));
  }

  @Override
  public CompletionStage<SnapshotStore.Content> take(PartitionId partition, Duration within) {
    Waiter waiter = new Waiter(partition, new CompletableFuture<>());
    waiters.add(waiter);
    release();
    return process
        .completeOnTimeout(waiter.isSealed(), false, SEAL_WAIT)
        .thenCompose(
            isSealed -> {
              waiters.remove(waiter);
              NodeState.Replica replica = state.replicas().get(partition);
              return isSealed && replica != null
                  ? take(partition, replica, within)
                  : CompletableFuture.failedStage(
                      new IOException("its replica has not applied the seal"));
            });
  }

  private CompletionStage<SnapshotStore.Content> take(
      PartitionId partition, NodeState.Replica replica, Duration within) {
    ReplicaSpec spec =
        new ReplicaSpec(state.clusterId(), partition, replica.id(), List.of(replica.id()));
    return DirectAsk.<RaftPartition.Command, SnapshotResult>stage(
            replica.actor(), TakeSnapshot::asItIs, TimerLimit.cut(within), system)
        .thenApplyAsync(
            result -> OwnSnapshots.open(system, settings, spec, result),
            SnapshotLimits.get(system).blocking());
  }
}

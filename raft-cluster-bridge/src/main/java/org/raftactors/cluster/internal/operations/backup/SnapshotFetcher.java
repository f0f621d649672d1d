package org.raftactors.cluster.internal.operations.backup;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.settings.SnapshotSettings;
import org.raftactors.snapshot.SnapshotStore;

/**
 * Gets an up-to-date snapshot of a partition, from a replica on this node or on another node.
 *
 * @param settings of the snapshots on this node
 * @param own snapshots of the replicas on this node
 * @param within longest time for writing a snapshot
 */
public record SnapshotFetcher(
    ActorSystem<?> system,
    SnapshotSettings settings,
    NodeBackup.Cluster cluster,
    SnapshotLender.Snapshots own,
    Duration within) {

  /**
   * Asks the replicas until one gives its snapshot, which the caller closes.
   *
   * @param closed true once nobody needs the snapshot, which also ends a copy
   * @param inVain true once no further replica should be asked
   */
  public CompletionStage<SnapshotStore.Content> search(
      PartitionId partition, BooleanSupplier closed, BooleanSupplier inVain) {
    return new SnapshotSearch(
            ProcessEnvironment.of(system),
            partition,
            within,
            () -> cluster.holders(partition),
            node -> take(partition, node, closed),
            () -> closed.getAsBoolean() || inVain.getAsBoolean(),
            SnapshotLimits.get(system).blocking())
        .next();
  }

  private CompletionStage<SnapshotStore.Content> take(
      PartitionId partition, NodeId node, BooleanSupplier cancelled) {
    return node.equals(cluster.self())
        ? own.take(partition, within)
        : borrow(cluster.lenders().apply(node), partition, cancelled);
  }

  /** Copies the snapshot that a lender on another node gives. The caller closes the copy. */
  public CompletionStage<SnapshotStore.Content> borrow(
      ActorRef<LendingMessage> lender, PartitionId partition, BooleanSupplier cancelled) {
    return new Borrowing(
            system, settings, lender, cluster.clusterId(), partition, within, cancelled)
        .begin();
  }
}

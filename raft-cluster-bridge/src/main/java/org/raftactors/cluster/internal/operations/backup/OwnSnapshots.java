package org.raftactors.cluster.internal.operations.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotResult;
import org.raftactors.TakeSnapshot;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.commands.snapshot.TimerLimit;
import org.raftactors.snapshot.SnapshotStore;

/**
 * Snapshots that the replicas on this node take for backups, here or on another node. Each replica
 * asks its leader first what was acknowledged by then. What it writes is as durable and as good as
 * any other of its snapshots.
 */
public final class OwnSnapshots implements SnapshotLender.Snapshots {

  /**
   * A replica that runs on this node.
   *
   * @param spec finds its snapshots
   * @param actor takes them
   */
  public record Replica(ReplicaSpec spec, ActorRef<RaftPartition.Command> actor) {}

  private final ActorSystem<?> system;
  private final Supplier<PartitionSettings> settings;
  private final Function<PartitionId, Optional<Replica>> replicas;

  /**
   * Of one node.
   *
   * @param settings of its replicas
   * @param replicas finds those that run on the node
   */
  public OwnSnapshots(
      ActorSystem<?> system,
      Supplier<PartitionSettings> settings,
      Function<PartitionId, Optional<Replica>> replicas) {
    this.system = system;
    this.settings = settings;
    this.replicas = replicas;
  }

  @Override
  public CompletionStage<SnapshotStore.Content> take(PartitionId partition, Duration within) {
    Optional<Replica> found = replicas.apply(partition);
    if (found.isEmpty()) {
      return CompletableFuture.failedStage(new IOException("its replica does not run"));
    }
    Replica replica = found.get();
    return SnapshotWatch.ask(
            system,
            settings.get(),
            partition,
            () ->
                DirectAsk.stage(
                    replica.actor(), TakeSnapshot::upToDate, TimerLimit.cut(within), system))
        .thenApplyAsync(
            result -> open(system, settings.get(), replica.spec(), result),
            SnapshotLimits.get(system).blocking());
  }

  /**
   * Opens a snapshot that was asked for, on a thread that may block. The replica may delete it at
   * any time, which harms no reader.
   */
  public static SnapshotStore.Content open(
      ActorSystem<?> system, PartitionSettings settings, ReplicaSpec spec, SnapshotResult result) {
    if (result instanceof SnapshotResult.NotTaken no) {
      if (no.reason() == SnapshotResult.Reason.UNSUPPORTED) {
        throw new UnsupportedOperationException(no.detail());
      }
      throw new IllegalStateException(no.reason() + ": " + no.detail());
    }
    SnapshotResult.Stored stored =
        result instanceof SnapshotResult.Taken taken
            ? taken.snapshot()
            : ((SnapshotResult.NothingNew) result).snapshot();
    try {
      return Snapshots.openOne(system, settings, spec, stored.name());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

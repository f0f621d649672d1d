package org.raftactors.cluster.internal.operations.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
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
import org.raftactors.internal.commands.snapshot.Reservation;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.commands.snapshot.TimerLimit;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.snapshot.SnapshotStore;

/**
 * Snapshots that the replicas on this node take for backups, here or on another node. What a
 * replica writes is as durable and as good as any other of its snapshots.
 */
public final class OwnSnapshots implements SnapshotLender.Snapshots {

  /**
   * A replica that runs on this node.
   *
   * @param spec finds its snapshots
   * @param actor takes them
   */
  public record Replica(ReplicaSpec spec, ActorRef<RaftPartition.Command> actor) {}

  /**
   * The side of a {@link Reservation} that its asker has.
   *
   * @param snapshot is closed when the reservation is released
   */
  public record Reserved(
      CompletableFuture<Boolean> granted,
      CompletableFuture<Long> index,
      CompletableFuture<Boolean> released,
      CompletableFuture<SnapshotStore.Content> snapshot) {

    private Reserved() {
      this(
          new CompletableFuture<>(),
          new CompletableFuture<>(),
          new CompletableFuture<>(),
          new CompletableFuture<>());
    }
  }

  /** A reserved snapshot may wait behind all others, so its asker decides when to give up. */
  private static final Duration UNLIMITED = Duration.ofDays(7);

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
    return SnapshotWatch.<SnapshotResult>ask(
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

  /** Reserves the replica of a partition. Its snapshot fails unless it has exactly the index. */
  public Reserved reserve(PartitionId partition) {
    Reserved it = new Reserved();
    Replica replica = replicas.apply(partition).orElse(null);
    if (replica == null) {
      it.snapshot.completeExceptionally(new IOException("its replica does not run"));
      return it;
    }
    Executor blocking = SnapshotLimits.get(system).blocking();
    CompletableFuture<SnapshotResult> result =
        DirectAsk.<RaftPartition.Command, SnapshotResult>stage(
                replica.actor(),
                replyTo ->
                    new Reservation(
                        replyTo,
                        it.granted,
                        it.index,
                        new CompletableFuture<>(),
                        new CompletableFuture<>(),
                        it.released),
                TimerLimit.cut(UNLIMITED),
                system)
            .toCompletableFuture();
    // Between the grant and the index, the replica waits for others, and need make no progress.
    watch(partition, CompletableFuture.anyOf(it.granted, it.released), result);
    var unusedWatch =
        it.index.thenRunAsync(
            () -> watch(partition, it.released, result), ProcessEnvironment.of(system).executor());
    var unusedOpening =
        result
            .thenApplyAsync(answer -> openAt(replica, answer, it.index.getNow(0L)), blocking)
            .handle(
                (content, failure) ->
                    failure == null
                        ? it.snapshot.complete(content)
                        : it.snapshot.completeExceptionally(failure));
    var unusedClosing =
        it.snapshot.thenAcceptBothAsync(
            it.released, (content, done) -> SnapshotLender.close(content), blocking);
    return it;
  }

  /** Fails a result if the replica is stuck before it comes, and before something else happens. */
  private void watch(
      PartitionId partition, CompletableFuture<?> until, CompletableFuture<?> result) {
    var unused =
        SnapshotWatch.ask(
                system, settings.get(), partition, () -> CompletableFuture.anyOf(until, result))
            .exceptionally(result::completeExceptionally);
  }

  private SnapshotStore.Content openAt(Replica replica, SnapshotResult result, long index) {
    long taken = stored(result).index();
    if (taken != index) {
      throw new IllegalStateException(
          "it has gone on to index %s instead of %s".formatted(taken, index));
    }
    return open(system, settings.get(), replica.spec(), result);
  }

  private static SnapshotResult.Stored stored(SnapshotResult result) {
    return switch (result) {
      case SnapshotResult.Taken taken -> taken.snapshot();
      case SnapshotResult.NothingNew same -> same.snapshot();
      case SnapshotResult.NotTaken no ->
          throw no.reason() == SnapshotResult.Reason.UNSUPPORTED
              ? new UnsupportedOperationException(no.detail())
              : new IllegalStateException(no.reason() + ": " + no.detail());
    };
  }

  /**
   * Opens a snapshot that was asked for, on a thread that may block. The replica may delete it at
   * any time, which harms no reader.
   */
  public static SnapshotStore.Content open(
      ActorSystem<?> system, PartitionSettings settings, ReplicaSpec spec, SnapshotResult result) {
    try {
      return Snapshots.openOne(system, settings, spec, stored(result).name());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package org.raftactors.cluster.internal.operations.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.PartitionStatus;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.ReplicaSample;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Waits for a snapshot only while it makes progress, because a large state is allowed much time.
 *
 * @param committed the replica's commit index when it was asked
 * @param patience the seconds that may pass without progress
 */
public record SnapshotWatch(
    ActorSystem<?> system, PartitionId partition, long committed, long patience) {
  /** Asks a replica on this node. The result fails with an {@link IOException} if it is stuck. */
  public static <T> CompletionStage<T> ask(
      ActorSystem<?> system,
      PartitionSettings settings,
      PartitionId partition,
      Supplier<CompletionStage<T>> request) {
    long committed =
        Monitor.get(system).replica(partition).map(now -> now.status().commitIndex()).orElse(0L);
    long patience =
        Math.max(60, 6 * Duration.ofNanos(settings.core().applyStallTimeout()).toSeconds());
    CompletableFuture<T> answer = new CompletableFuture<>();
    new SnapshotWatch(system, partition, committed, patience).look(answer, -1, 0);
    // Retries must not queue up at a replica that is stuck.
    if (!answer.isDone()) {
      var unused =
          request
              .get()
              .handleAsync(
                  (result, failure) ->
                      failure == null
                          ? answer.complete(result)
                          : answer.completeExceptionally(failure),
                  Runnable::run);
    }
    return answer;
  }

  /** The work that was done before is negative at the first look. */
  private void look(CompletableFuture<?> answer, long workBefore, long idleSeconds) {
    Monitor monitor = Monitor.get(system);
    ReplicaSample sample = monitor.replica(partition).orElse(null);
    if (answer.isDone() || sample == null) {
      return;
    }
    long applied = Math.min(sample.status().appliedIndex(), committed);
    long parts = monitor.snapshotEffort(partition).map(own -> own.sample().parts()).orElse(0L);
    // The snapshot may be waiting for its turn behind those of other partitions.
    long work =
        applied + (SnapshotLimits.get(system).areWritesQueued() ? monitor.snapshotParts() : parts);
    long idle = work == workBefore ? idleSeconds + 1 : 0;
    FailureCode failure = monitor.failureCode(sample.status());
    boolean hasFailed = sample.status().state() == PartitionStatus.State.FAILED;
    String reason;
    if ((hasFailed && failure.isOfTheApplication()) || failure == FailureCode.BLOCKED) {
      reason = BackupFailure.STUCK.marker() + "it has failed, or cannot read a command";
    } else if (failure == FailureCode.HANGS && (workBefore < 0 || applied < committed)) {
      reason = BackupFailure.STALLED.marker(); // A later stall may be the making of the view.
    } else if (idle >= patience) {
      reason =
          BackupFailure.STUCK.marker() + "its snapshot has made no progress for " + idle + " s";
    } else {
      ProcessEnvironment.of(system)
          .delayed(Duration.ofSeconds(1))
          .execute(() -> look(answer, work, idle));
      return;
    }
    answer.completeExceptionally(new IOException(reason));
  }
}

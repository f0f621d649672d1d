package org.raftactors.internal.commands.backup;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.raftactors.PartitionId;

/** One snapshot of each partition that a source names at the beginning. */
final class FixedSelection implements BackupSelection {

  private final BackupSource source;
  private final List<PartitionId> partitions;
  private int taken;

  FixedSelection(BackupSource source) {
    this.source = source;
    this.partitions = source.partitions();
  }

  @Override
  public String clusterId() {
    return source.clusterId();
  }

  @Override
  public int initialPartitions() {
    return partitions.size();
  }

  @Override
  public boolean isReshaped() {
    return false;
  }

  @Override
  public CompletionStage<Optional<Taken>> next() {
    if (taken == partitions.size()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    PartitionId partition = partitions.get(taken++);
    return CompletableFuture.completedFuture(partition)
        .thenCompose(source::snapshot)
        .thenApply(content -> Optional.of(new Taken(partition, content)))
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedStage(
                    new IOException(partition + ": " + BackupStream.reason(failure), failure)));
  }

  @Override
  public Optional<BackupLayout> layout() {
    return Optional.empty();
  }
}

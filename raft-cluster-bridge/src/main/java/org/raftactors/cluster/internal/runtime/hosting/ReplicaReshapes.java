package org.raftactors.cluster.internal.runtime.hosting;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.rollback.StoredReplica;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.commands.reshape.MergeSource;
import org.raftactors.internal.commands.reshape.ReshapeWatch;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.snapshot.SnapshotStore;

/** Passes the news of one replica on to the node's parts for splits and for merges. */
record ReplicaReshapes(
    PartitionId partition, ReplicaId replica, Children children, MergeWatch merges)
    implements ReshapeWatch {

  @Override
  public CompletionStage<Boolean> wantsSeed(PartitionId child) {
    return CompletableFuture.completedStage(children.wantsSeed(child, replica));
  }

  @Override
  public void born(Birth birth) {
    children.born(birth);
  }

  @Override
  public CompletionStage<?> settled(PartitionId child) {
    return children.settled(child);
  }

  @Override
  public void passed(Fence fence) {
    children.passed(StoredReplica.of(partition, replica), fence.generation());
    merges.passed(partition, fence);
  }

  @Override
  public void saved(Fence fence) {
    merges.saved(partition, fence);
  }

  @Override
  public Optional<SnapshotStore.Content> openStaged(MergeSource source) throws IOException {
    return merges.open(source);
  }

  @Override
  public void ready(MergeSource source) {
    merges.judged(source, MergeWatch.Verdict.READY, "");
  }

  @Override
  public void lacks(MergeSource source, String reason) {
    merges.judged(source, MergeWatch.Verdict.LACKS, reason);
  }

  @Override
  public void refuses(MergeSource source, String reason) {
    merges.judged(source, MergeWatch.Verdict.REFUSES, reason);
  }
}

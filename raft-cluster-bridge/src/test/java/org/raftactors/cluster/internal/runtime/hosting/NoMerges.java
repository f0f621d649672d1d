package org.raftactors.cluster.internal.runtime.hosting;

import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.internal.commands.reshape.MergeSource;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.snapshot.SnapshotStore;

/** A node that never takes part in a merge. */
public final class NoMerges implements MergeWatch {
  @Override
  public void passed(PartitionId partition, Fence fence) {}

  @Override
  public void saved(PartitionId partition, Fence fence) {}

  @Override
  public void stopped(PartitionId partition) {}

  @Override
  public void judged(MergeSource source, MergeWatch.Verdict verdict, String reason) {}

  @Override
  public Optional<SnapshotStore.Content> open(MergeSource source) {
    return Optional.empty();
  }
}

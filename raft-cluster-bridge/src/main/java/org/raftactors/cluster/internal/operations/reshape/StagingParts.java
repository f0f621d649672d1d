package org.raftactors.cluster.internal.operations.reshape;

import java.util.function.ToLongFunction;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.operations.backup.SnapshotLender;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.storage.StagedCopy;
import org.raftactors.cluster.internal.support.storage.StagedFiles;
import org.raftactors.internal.commands.reshape.SourceStaged;

/**
 * Parts of a node that staging works with.
 *
 * @param own the sealed replicas on this node
 * @param savedGeneration of the newest snapshot of a replica on this node, 0 if none is known
 */
record StagingParts(
    NodeState state,
    Addresses addresses,
    StagedFiles files,
    SnapshotLender.Snapshots own,
    SourceCopier copier,
    ToLongFunction<PartitionId> savedGeneration) {

  NodeId self() {
    return state.presence().self();
  }

  /** Tells the survivor's replica on this node that a copy is there, or is not any more. */
  void tellSurvivor(StagedCopy copy, boolean present) {
    state
        .replica(copy.survivor())
        .ifPresent(survivor -> survivor.tell(new SourceStaged(copy.source(), present)));
  }
}

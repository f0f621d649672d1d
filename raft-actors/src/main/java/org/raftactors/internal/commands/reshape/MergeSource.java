package org.raftactors.internal.commands.reshape;

import org.raftactors.PartitionId;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.reshape.Attachment;

/**
 * The state of a sealed partition. Nothing changes it while the seal lasts, so any snapshot from
 * that time holds it, whatever its index.
 *
 * @param partition the partition that is merged into another
 * @param generation that its seal began
 */
public record MergeSource(PartitionId partition, long generation) {

  /**
   * {@return the state that an entry takes over}
   *
   * @param absorb attachment of that entry
   */
  public static MergeSource of(Attachment.Absorb absorb) {
    return new MergeSource(new PartitionId(absorb.source()), absorb.sealGeneration());
  }

  /**
   * {@return true if a snapshot holds this state}
   *
   * @param header of a snapshot of the same cluster
   */
  public boolean isIn(SnapshotHeader header) {
    Fence fence = header.base().configuration().fence();
    return header.partition().equals(partition)
        && fence.sealed()
        && fence.generation() == generation;
  }

  @Override
  public String toString() {
    return partition + " as sealed in generation " + generation;
  }
}

package org.raftactors.internal.actor.machine;

import org.raftactors.PartitionId;
import org.raftactors.ReplicaSpec;
import org.raftactors.internal.commands.apply.AppliedDigest;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.reshape.Attachment;

/** Describes the first snapshot of a partition that a split creates. */
public final class SeedHeader {

  private SeedHeader() {}

  /** Makes the label of a seed, the same on every replica. */
  public static SnapshotHeader of(ReplicaSpec parent, LogEntry entry, Attachment.Split split) {
    return new SnapshotHeader(
        parent.clusterId(),
        new PartitionId(split.child()),
        Birth.base(entry.configuration()),
        entry.timestampMillis(),
        AppliedDigest.empty().value());
  }
}

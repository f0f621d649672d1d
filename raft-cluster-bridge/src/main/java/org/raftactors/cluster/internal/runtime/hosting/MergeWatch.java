package org.raftactors.cluster.internal.runtime.hosting;

import java.io.IOException;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.internal.commands.reshape.MergeSource;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.snapshot.SnapshotStore;

/** The node's part in merges, as the replicas on it reach it. Called on any thread. */
public interface MergeWatch {

  /** Answers of a survivor to the copy of a source. */
  enum Verdict {
    /** It has restored the copy. */
    READY,
    /** The copy is absent or damaged. */
    LACKS,
    /** Its state machine cannot take this source. */
    REFUSES
  }

  /** Learns the fence at the last entry that a replica has applied. */
  void passed(PartitionId partition, Fence fence);

  /** Learns the fence in a durable snapshot of a replica. */
  void saved(PartitionId partition, Fence fence);

  /** Learns that a replica has stopped for good. */
  void stopped(PartitionId partition);

  /** Learns a survivor's answer. The reason is empty if it is ready. */
  void judged(MergeSource source, Verdict verdict, String reason);

  /** Opens the node's copy of a source, if it has one. Blocks. */
  Optional<SnapshotStore.Content> open(MergeSource source) throws IOException;
}

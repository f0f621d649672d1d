package org.raftactors.cluster.internal.operations.backup;

import java.util.concurrent.CompletionStage;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.snapshot.SnapshotStore;

/** The snapshots of all partitions for one backup. */
public interface SnapshotSet {

  /**
   * Returns the map whose partitions they belong to. It was confirmed with the system partition.
   */
  ClusterMap map();

  /** Gives the snapshot of a partition, which the caller closes. */
  CompletionStage<SnapshotStore.Content> open(PartitionId partition);

  /** Gives up the snapshots. May be repeated. */
  void release();
}

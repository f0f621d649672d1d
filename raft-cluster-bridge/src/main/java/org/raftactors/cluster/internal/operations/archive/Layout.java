package org.raftactors.cluster.internal.operations.archive;

import java.util.List;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.operations.backup.NodeBackup;
import org.raftactors.internal.commands.backup.BackupLayout;

/**
 * The partitions of a cluster, and the keys that each of them owns.
 *
 * @param initialPartitions the number that decides on the position of each key
 * @param lastPartition the highest partition id that the cluster has given
 * @param places by id, without the partitions that were merged away
 */
record Layout(int initialPartitions, long lastPartition, List<Place> places) {

  /** A partition. The name of a partition of a named application tells that application. */
  record Place(BackupLayout.Member member, boolean isOfApplication) {
    PartitionId id() {
      return member.partition();
    }
  }

  static Layout of(ClusterMap map) {
    return new Layout(
        map.initialPartitions(),
        map.lastPartition(),
        map.partitions().all().stream()
            .filter(each -> !each.isRetired())
            .map(each -> new Place(NodeBackup.member(each), each.part().isPresent()))
            .toList());
  }
}

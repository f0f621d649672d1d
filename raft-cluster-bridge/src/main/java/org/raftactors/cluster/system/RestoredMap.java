package org.raftactors.cluster.system;

import java.util.Optional;
import org.raftactors.backup.BackupLayout;
import org.raftactors.cluster.bootstrap.NodeRecord;

/**
 * Makes the first map of a cluster that begins with the backup of a reshaped one. It depends on
 * record and backup alone, so that each initial node makes the same. Nodes tell their addresses
 * when they run.
 */
public final class RestoredMap {

  private RestoredMap() {}

  /** Gives each initial node a replica of each partition. Ids and generations stay. */
  public static ClusterMap of(NodeRecord record, BackupLayout layout) {
    ClusterMap plain = RecoveredMap.assumed(record);
    MappedPartition like = plain.partitions().at(0);
    int level = ClusterMap.RESHAPE_LEVEL; // no earlier release reads such a backup
    return new ClusterMap(
        1,
        layout.initialPartitions(),
        level,
        plain.nodes().stream().map(node -> node.at(node.host(), node.port(), level)).toList(),
        plain.system(),
        PartitionTable.of(layout.members().stream().map(each -> partition(each, like)).toList()),
        layout.lastPartition(),
        0,
        plain.settings());
  }

  private static MappedPartition partition(BackupLayout.Member member, MappedPartition like) {
    return new MappedPartition(
        member.partition(),
        member.hasRange()
            ? Optional.of(new PositionRange(member.first(), member.last()))
            : Optional.empty(),
        member.hasRange() ? Optional.empty() : Optional.of(member.name()),
        member.generation(),
        like.genesis(),
        like.replicas(),
        like.lastReplica());
  }
}

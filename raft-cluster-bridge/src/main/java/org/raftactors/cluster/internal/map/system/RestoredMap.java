package org.raftactors.cluster.internal.map.system;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.internal.commands.backup.BackupLayout;

/**
 * Makes the first map of a cluster that begins with the backup of a reshaped one. It depends on
 * record and backup alone, so that each initial node makes the same. Nodes tell their addresses
 * when they run.
 */
public final class RestoredMap {

  private RestoredMap() {}

  /**
   * Gives each initial node a replica of each partition. Ids and generations stay.
   *
   * @param marked the partitions of named applications
   * @param recordedLevel the format level that the backup records, or 0
   */
  public static ClusterMap of(
      NodeRecord record, BackupLayout layout, List<PartitionId> marked, int recordedLevel) {
    ClusterMap plain = RecoveredMap.assumed(record);
    MappedPartition like = plain.partitions().at(0);
    // No release without this level reads such a backup.
    int level =
        Math.max(
            recordedLevel, marked.isEmpty() ? OldLevels.RESHAPING : OldLevels.NAMED_APPLICATIONS);
    Set<PartitionId> parts = new HashSet<>(marked);
    return new ClusterMap(
        1,
        layout.initialPartitions(),
        level,
        plain.nodes().stream().map(node -> node.at(node.host(), node.port(), level)).toList(),
        plain.system(),
        PartitionTable.of(
            layout.members().stream()
                .map(
                    each ->
                        partition(each, like)
                            .as(
                                parts.contains(each.partition())
                                    ? Optional.of(part(each))
                                    : Optional.empty()))
                .toList()),
        layout.lastPartition(),
        0,
        plain.settings(),
        Optional.empty());
  }

  private static ApplicationPart part(BackupLayout.Member member) {
    return ApplicationPart.parse(member.name())
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "the backup gives %s to a named application, but its name is %s"
                        .formatted(member.partition(), member.describe())));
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

package org.raftactors.internal.commands.backup;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.raftactors.PartitionId;
import org.raftactors.internal.support.monitoring.LogText;

/**
 * The partitions in a backup of a cluster that has split, merged or created some. Each key belongs
 * to exactly one of them.
 *
 * @param initialPartitions number of partitions that the cluster was created with, which decides on
 *     the position of each key
 * @param lastPartition the highest partition id that the cluster has given
 * @param members those with a range in the order of their positions, and those with a name
 */
public record BackupLayout(int initialPartitions, long lastPartition, List<Member> members) {

  /**
   * Refuses ids that occur twice, and ranges that overlap or leave a gap.
   *
   * @param initialPartitions number of partitions that the cluster was created with
   * @param lastPartition the highest partition id that it has given
   * @param members the partitions
   */
  public BackupLayout {
    members = List.copyOf(members);
    Set<PartitionId> ids = new HashSet<>();
    long next = 0;
    boolean isWhole = false;
    for (Member each : members) {
      long id = each.partition().value();
      if (id < 1 || id > lastPartition || !ids.add(each.partition())) {
        throw new IllegalArgumentException(each.partition() + " occurs twice, or was never given");
      } else if (each.hasRange()) {
        if (isWhole || each.first() != next || Long.compareUnsigned(next, each.last()) > 0) {
          throw new IllegalArgumentException(
              "%s holds %s, but the next position without a partition is %016x"
                  .formatted(each.partition(), each.describe(), next));
        }
        next = each.last() + 1;
        isWhole = next == 0;
      }
    }
    if (!isWhole) {
      throw new IllegalArgumentException("no partition holds position %016x".formatted(next));
    }
  }

  /**
   * A partition as of its snapshot.
   *
   * @param partition its id
   * @param generation of its range
   * @param first position of its range, unsigned; 0 if it has a name
   * @param last position of its range, included; 0 if it has a name
   * @param name empty if it has a range
   */
  public record Member(PartitionId partition, long generation, long first, long last, String name) {

    /** {@return false if it was created by name} */
    public boolean hasRange() {
      return name.isEmpty();
    }

    /** {@return its range or its name, for people} */
    public String describe() {
      return hasRange() ? "%016x-%016x".formatted(first, last) : LogText.key(name);
    }
  }
}

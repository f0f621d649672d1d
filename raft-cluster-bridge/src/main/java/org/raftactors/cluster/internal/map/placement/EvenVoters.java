package org.raftactors.cluster.internal.map.placement;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.ReplicaRole;

/**
 * Finds partitions that have an even number of voters for good. Such a partition needs a larger
 * majority than with one voter less, but survives no more failures.
 */
public final class EvenVoters {

  private final Set<Integer> reported = new HashSet<>();
  private long version = -1;

  /**
   * Returns the number of voters if it is even and is the partition's replication factor. Any other
   * even number is a stage of a move, of a repair or of a change of the factor.
   */
  public static OptionalInt of(ClusterMap map, MappedPartition partition) {
    int factor = map.factorOf(partition);
    return factor % 2 == 0
            && !partition.id().equals(ClusterMap.SYSTEM)
            && !partition.isRetired()
            && partition.replicas().stream()
                    .filter(each -> each.role() == ReplicaRole.VOTER)
                    .count()
                == factor
        ? OptionalInt.of(factor)
        : OptionalInt.empty();
  }

  /** Describes the drawback of a number of voters, as a predicate about a partition. */
  public static String drawback(int voters) {
    return "has an even number of voters: a write needs %d of the %d, so it survives no more failures than with %d"
        .formatted(voters / 2 + 1, voters, voters - 1);
  }

  /** Names the way to an odd number of voters. */
  public static String remedy(MappedPartition partition, int voters) {
    return "Choose %d or %d voters with the command %s. Each voter needs a node of its own."
        .formatted(voters - 1, voters + 1, partition.factorCommand());
  }

  /** Returns a warning for each even number of voters that this object has not reported yet. */
  public List<String> news(ClusterMap map) {
    List<String> warnings = new ArrayList<>();
    if (map.version() != version) {
      version = map.version();
      for (MappedPartition partition : map.partitions().all()) {
        int voters = of(map, partition).orElse(0);
        if (voters > 0 && reported.add(voters)) {
          warnings.add(
              "%s %s. The command `explain` lists all such partitions. %s"
                  .formatted(partition.id(), drawback(voters), remedy(partition, voters)));
        }
      }
    }
    return warnings;
  }
}

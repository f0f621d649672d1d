package org.raftactors.cluster.internal.support.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaSpec;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.snapshot.ReadOnlySnapshots;

/**
 * Finds replicas by their directories for snapshots. A replica has such a directory before it has a
 * journal, and a split or a backup also gives it a snapshot before its first write.
 */
public final class SnapshotOwners {

  private SnapshotOwners() {}

  /** Lists the replicas of a cluster, except those of the system partition. Blocks. */
  public static List<ReplicaSpec> in(Path root, String cluster) throws IOException {
    Path any = new ReadOnlySnapshots(root, spec(cluster, 1, 1)).directory();
    Path all = Objects.requireNonNull(Objects.requireNonNull(any.getParent()).getParent());
    List<ReplicaSpec> found = new ArrayList<>();
    for (long partition : numbersIn(all)) {
      for (long replica : numbersIn(all.resolve(Long.toString(partition)))) {
        found.add(spec(cluster, partition, replica));
      }
    }
    return found;
  }

  private static ReplicaSpec spec(String cluster, long partition, long replica) {
    return new ReplicaSpec(cluster, new PartitionId(partition), new ReplicaId(replica), List.of());
  }

  private static List<Long> numbersIn(Path directory) throws IOException {
    return NodeDirectory.entries(directory).stream()
        .filter(name -> name.matches("[1-9][0-9]{0,17}"))
        .map(Long::valueOf)
        .toList();
  }
}

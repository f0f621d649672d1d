package org.raftactors.cluster.internal.map.system;

import java.util.Optional;

/** The rule that a merge must not reduce the number of voters that hold any key. */
public final class MergeCopies {

  private MergeCopies() {}

  /** A merge deletes the source's replicas before the survivor can get further voters. */
  public static Optional<String> fewerCopies(MappedPartition source, MappedPartition survivor) {
    long before = voters(source);
    long after = voters(survivor);
    return after >= before
        ? Optional.empty()
        : Optional.of(
            "the keys of %s have %s voters, and would have only %s in %s: give both partitions the same replication factor, and merge them when their replicas have moved"
                .formatted(source.id(), before, after, survivor.id()));
  }

  private static long voters(MappedPartition partition) {
    return partition.replicas().stream().filter(each -> each.role() == ReplicaRole.VOTER).count();
  }
}

package org.raftactors.cluster.internal.map.system;

import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.core.membership.ReplicaId;

/**
 * The first configuration of a partition, the same for ever: replicas without a log know their
 * partition by it. The position of the log's beginning is not here: only founding replicas need it,
 * and those of a restored cluster have it in their node's record.
 *
 * @param voters in ascending order
 * @param learners in ascending order
 * @param origin the split that has made the partition; empty if none has
 */
public record Genesis(List<ReplicaId> voters, List<ReplicaId> learners, Optional<Origin> origin) {

  /**
   * The split that has made a partition.
   *
   * @param parent the partition that was split, which may be gone since
   * @param generation of parent and child just after the split
   */
  public record Origin(PartitionId parent, long generation) {}

  /** Copies the members. */
  public Genesis {
    voters = List.copyOf(voters);
    learners = List.copyOf(learners);
  }

  /** The first configuration of a partition that no split has made. */
  public Genesis(List<ReplicaId> voters, List<ReplicaId> learners) {
    this(voters, learners, Optional.empty());
  }

  /** The first configuration of a partition that begins with these replicas. */
  static Genesis of(List<MappedReplica> replicas) {
    return new Genesis(ids(replicas, ReplicaRole.VOTER), ids(replicas, ReplicaRole.LEARNER));
  }

  private static List<ReplicaId> ids(List<MappedReplica> replicas, ReplicaRole role) {
    return replicas.stream().filter(each -> each.role() == role).map(MappedReplica::id).toList();
  }

  /** Returns whether a replica founds the partition, instead of joining it. */
  public boolean isFounder(ReplicaId replica) {
    return voters.contains(replica) || learners.contains(replica);
  }
}

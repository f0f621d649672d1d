package org.raftactors.cluster.internal.map.system;

import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.core.membership.ReplicaId;

/**
 * Facts about one replica from which the next {@link PlanStep} follows. They may be of any age.
 *
 * @param partition of the replica
 * @param replica its id
 * @param leads true if it leads and has committed an entry of its own term
 * @param generation of its committed configuration
 * @param voters of that configuration, in ascending order
 * @param learners of that configuration, in ascending order
 * @param divisible true if its state machine can split and merge; empty while that is not known
 * @param snapshotGeneration generation in its newest durable snapshot, 0 without one
 * @param held the sealed state of a merge that is durable and verified on its node
 */
public record ReplicaReport(
    PartitionId partition,
    ReplicaId replica,
    boolean leads,
    long generation,
    List<ReplicaId> voters,
    List<ReplicaId> learners,
    Optional<Boolean> divisible,
    long snapshotGeneration,
    Optional<SealedState> held) {

  /** Copies the members. */
  public ReplicaReport {
    voters = List.copyOf(voters);
    learners = List.copyOf(learners);
  }
}

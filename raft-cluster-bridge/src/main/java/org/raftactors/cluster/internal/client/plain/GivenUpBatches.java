package org.raftactors.cluster.internal.client.plain;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.internal.client.routing.BatchReplies;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.network.remoting.BatchFences;

/**
 * Remembers the replicas at which a batch that a pipeline has given up may still arrive, and marks
 * later batches to them as {@linkplain BatchFences fences}. Guarded by the lock of the pipeline's
 * owner.
 */
final class GivenUpBatches {

  private final BatchReplies replies;

  /** Zero until the first batch. */
  private int lane;

  /** The number of the latest such batch for each replica. */
  private final Map<ReplicaId, Long> latest = new HashMap<>();

  GivenUpBatches(BatchReplies replies) {
    this.replies = replies;
  }

  /** Returns the marks for the id of the next batch to a replica. */
  long marksFor(ReplicaId to) {
    if (lane == 0) {
      lane = replies.newLane();
    }
    return BatchFences.marks(lane, latest.containsKey(to));
  }

  /** Notes that no answer to a batch is awaited any more. */
  void settled(ProposalBatch batch) {
    if (!batch.hasArrived) {
      latest.merge(batch.to, BatchFences.numberOf(batch.id), Math::max);
    }
  }

  /** Notes an answer. Only a commit shows that a running replica has taken the fence. */
  void answered(ProposalBatch batch, List<ProposalResult<byte[]>> results) {
    batch.hasArrived = true;
    Long givenUp = latest.get(batch.to);
    if (givenUp != null
        && BatchFences.isFence(batch.id)
        && BatchFences.numberOf(batch.id) > givenUp
        && results.stream().anyMatch(ProposalResult.Committed.class::isInstance)) {
      latest.remove(batch.to);
    }
  }

  /** Forgets the replicas that the partition no longer has. */
  void follow(MappedPartition partition) {
    latest.keySet().removeIf(id -> partition.replica(id) == null);
  }
}

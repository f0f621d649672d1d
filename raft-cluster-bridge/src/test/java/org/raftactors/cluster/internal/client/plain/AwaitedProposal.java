package org.raftactors.cluster.internal.client.plain;

import java.util.concurrent.CompletableFuture;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.support.util.KeySpace;

/** A proposal that keeps its outcome for a test. */
public final class AwaitedProposal extends PendingProposal {

  public final CompletableFuture<ProposalResult<byte[]>> answer = new CompletableFuture<>();

  AwaitedProposal(KeySpace keys, long position, Payload command, long deadline) {
    super(keys, position, null, command, deadline);
  }

  AwaitedProposal(PartitionId partition, Payload command, long deadline) {
    super(NO_KEYS, 0, partition, command, deadline);
  }

  @Override
  protected void deliver(ProposalResult<byte[]> result) {
    answer.complete(result);
  }
}

package org.raftactors.cluster.internal.client.plain;

import java.util.List;
import org.raftactors.cluster.internal.client.routing.WriteWay;
import org.raftactors.core.membership.ReplicaId;

/** Proposals that are sent in one message. Changed by their pipeline only. */
public final class ProposalBatch {

  /** In their order; at least one. */
  public final List<PendingProposal> proposals;

  final ReplicaId to;

  /** Number of them in flight with it. */
  int open;

  /** Under which its answers come; 0 if it could not be sent. The sender's. */
  long id;

  /** True once any of its proposals is answered. The sender's. */
  boolean hasArrived;

  /** Gives back its room on the way to the replica. The sender's. */
  WriteWay.Sent sent = WriteWay.Sent.NOTHING;

  ProposalBatch(List<PendingProposal> proposals, ReplicaId to) {
    this.proposals = proposals;
    this.to = to;
    this.open = proposals.size();
  }
}

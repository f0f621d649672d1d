package org.raftactors.cluster.internal.client.plain;

import java.util.ArrayDeque;
import java.util.List;

/**
 * The proposals of a pipeline that were sent and still await their answers. It keeps only their
 * batches, so a proposal costs no entry in a table.
 */
final class ProposalsInFlight {

  /** The batches with such proposals, in the order of sending. They mostly end in that order. */
  private final ArrayDeque<ProposalBatch> batches = new ArrayDeque<>();

  private int size;

  boolean isEmpty() {
    return size == 0;
  }

  int size() {
    return size;
  }

  void add(ProposalBatch batch) {
    for (PendingProposal proposal : batch.proposals) {
      proposal.state = PendingProposal.State.IN_FLIGHT;
      proposal.batch = batch;
    }
    batches.add(batch);
    size += batch.open;
  }

  /**
   * Counts one proposal of a batch out, and returns true if it was the batch's last. The caller
   * changes the state of that proposal.
   */
  boolean removeOneOf(ProposalBatch batch) {
    size--;
    return --batch.open == 0 && batches.remove(batch);
  }

  /** Returns the proposals in the order of sending. */
  List<PendingProposal> toList() {
    return batches.stream()
        .flatMap(batch -> batch.proposals.stream().filter(each -> each.isInFlightWith(batch)))
        .toList();
  }
}

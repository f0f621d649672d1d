package org.raftactors.cluster.internal.operations.balance;

import java.util.List;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;

/**
 * A step of a plan.
 *
 * @param transfers one, or the two of an exchange; the second is made only after the first
 * @param forLoad false if it evens out counts, or moves a leader to a node of a better rank
 * @param reason in words, with the figures of the reports
 */
record BalanceStep(List<Transfer> transfers, boolean forLoad, String reason) {

  /** A leadership that goes from one node to another. */
  record Transfer(PartitionId partition, long load, NodeId from, NodeId to) {}
}

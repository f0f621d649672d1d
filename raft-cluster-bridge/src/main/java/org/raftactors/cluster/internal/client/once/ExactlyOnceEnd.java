package org.raftactors.cluster.internal.client.once;

import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.Token;
import org.raftactors.internal.core.once.Outcome;

/** The end of an exactly-once request, in terms of bytes. */
public sealed interface ExactlyOnceEnd {

  /**
   * The table has answered.
   *
   * @param outcome its answer
   * @param token of the entry that had the effect if that is known, else of the one that answered
   * @param position of the request's key
   */
  record Answered(Outcome outcome, Token token, long position) implements ExactlyOnceEnd {}

  /**
   * No answer has come, or the state machine has refused the commands.
   *
   * @param result rejected or unknown
   */
  record Unanswered(ProposalResult<byte[]> result) implements ExactlyOnceEnd {}

  /**
   * The request was not applied, because its keys are in two partitions.
   *
   * @param first the owner of its first key
   * @param other the owner of another
   */
  record Apart(PartitionId first, PartitionId other) implements ExactlyOnceEnd {}
}

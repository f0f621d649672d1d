package org.raftactors.internal.actor.machine.answering;

import java.util.List;
import org.raftactors.ProposalResult;
import org.raftactors.RaftPartition;

/** One of several requests that came in one message, and whose outcomes leave together. */
sealed interface PartOfBatch extends WaitingCommand permits BatchedCommand, ExactlyOnceRequest {

  /** The message. */
  RaftPartition.Command batch();

  /** Place of this request in it, from 0. */
  int place();

  /** Makes the message with the outcomes of this request and of those that follow it. */
  Object answer(List<ProposalResult<byte[]>> results);
}

package org.raftactors.internal.actor.machine.answering;

import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.internal.support.requests.BatchResults;
import org.raftactors.internal.support.requests.ProposeBatch;

/**
 * One command of a batch, as who waits for its outcome.
 *
 * @param batch the batch
 * @param place of the command in it, from 0
 * @param decoded the command, if this replica has decoded it
 */
public record BatchedCommand(ProposeBatch batch, int place, @Nullable Object decoded)
    implements PartOfBatch {

  @Override
  public ActorRef<?> replyTo() {
    return batch.replyTo();
  }

  @Override
  public Object answer(List<ProposalResult<byte[]>> results) {
    return new BatchResults(batch.id(), place, results);
  }
}

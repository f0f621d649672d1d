package org.raftactors.internal.actor.machine.answering;

import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.internal.support.requests.ExactlyOnceResult;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;

/**
 * One request of a {@link ProposeExactlyOnce}, as who waits for its outcome.
 *
 * @param batch the message
 * @param place of the request in it, from 0
 * @param decoded its commands, if this replica has decoded them
 */
public record ExactlyOnceRequest(
    ProposeExactlyOnce batch, int place, @Nullable List<Object> decoded) implements PartOfBatch {

  @Override
  public ActorRef<?> replyTo() {
    return batch.replyTo();
  }

  @Override
  public Object answer(List<ProposalResult<byte[]>> results) {
    return new ExactlyOnceResult(batch.id(), place, results);
  }
}

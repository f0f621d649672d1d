package org.raftactors.internal.support.requests;

import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.RaftPartition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.support.tracing.TracedPayloads;

/**
 * Asks a partition to replicate and apply exactly-once entries: the requests of sessions, request
 * ids, tickets and timers. Each becomes an entry of its own, in the order of the list.
 *
 * <p>The answers come in one or more {@link ExactlyOnceResult}s, together exactly one for each
 * request.
 *
 * @param id chosen by the proposer, and told in the answers
 * @param requests the encoded entries, at least one; bounded as those of a {@link ProposeBatch}
 * @param replyTo gets the outcomes
 * @param generation of the key range that the sender goes by, see {@link #fenced}; 0 for none,
 *     which a partition takes only in its first generation
 */
public record ProposeExactlyOnce(
    long id, List<Payload> requests, ActorRef<ExactlyOnceResult> replyTo, long generation)
    implements RaftPartition.Command {

  /**
   * A request that names no generation.
   *
   * @param id chosen by the proposer
   * @param requests the encoded entries
   * @param replyTo gets the outcomes
   */
  public ProposeExactlyOnce(long id, List<Payload> requests, ActorRef<ExactlyOnceResult> replyTo) {
    this(id, requests, replyTo, Fence.UNFENCED);
  }

  /**
   * Copies the list.
   *
   * @param id chosen by the proposer
   * @param requests the encoded entries
   * @param replyTo gets the outcomes
   * @param generation at least 0
   * @throws IllegalArgumentException if there is no request
   */
  public ProposeExactlyOnce {
    Fence.checkRequested(generation);
    requests = TracedPayloads.copyOf(requests);
    if (requests.isEmpty()) {
      throw new IllegalArgumentException("a batch must have at least one request");
    }
  }

  /**
   * Binds the request to one key range of the partition.
   *
   * @param routedBy the generation of that range
   * @param answerTo gets the usual answers, or one {@link org.raftactors.WrongGeneration} instead
   * @return the fenced request
   */
  public ProposeExactlyOnce fenced(long routedBy, ActorRef<Object> answerTo) {
    return new ProposeExactlyOnce(id, requests, answerTo.narrow(), routedBy);
  }
}

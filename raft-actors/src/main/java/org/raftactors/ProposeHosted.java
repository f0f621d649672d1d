package org.raftactors;

import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.core.log.Payload;

/**
 * Asks a partition to replicate and apply hosted entries: the requests of sessions, request ids,
 * tickets and timers. Each becomes an entry of its own, in the order of the list. A replica takes
 * them only if {@code raft-actors.partition.hosted-entries} or its {@link ReplicaLookup} admits
 * them. Replicas of the first release cannot read this message.
 *
 * <p>The answers come in one or more {@link HostedResult}s, together exactly one for each request.
 *
 * @param id chosen by the proposer, and told in the answers
 * @param requests the encoded entries, at least one; bounded as those of a {@link ProposeBatch}
 * @param replyTo gets the outcomes
 */
public record ProposeHosted(long id, List<Payload> requests, ActorRef<HostedResult> replyTo)
    implements RaftPartition.Command {

  /**
   * Copies the list.
   *
   * @param id chosen by the proposer
   * @param requests the encoded entries
   * @param replyTo gets the outcomes
   * @throws IllegalArgumentException if there is no request
   */
  public ProposeHosted {
    requests = List.copyOf(requests);
    if (requests.isEmpty()) {
      throw new IllegalArgumentException("a batch must have at least one request");
    }
  }
}

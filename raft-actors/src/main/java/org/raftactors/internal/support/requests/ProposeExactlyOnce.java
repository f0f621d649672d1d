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
 * <p>A table forgets an id by time, so all copies of a call name the same <i>end</i>, which is a
 * log time. <b>A request gets an entry with the time t only if t &lt; end &lt;= t + keep</b>, where
 * keep is the time for which that entry has its id kept. The id of an applied copy therefore lasts
 * until the end, and any other copy finds the id or is refused as {@link Expired}. This needs only
 * that log time never goes back, and that the table's clock is never faster than log time.
 *
 * @param id chosen by the proposer, and told in the answers
 * @param requests the encoded entries, at least one; bounded as those of a {@link ProposeBatch}
 * @param replyTo gets the outcomes
 * @param generation of the key range that the sender goes by, see {@link #fenced}; 0 for none,
 *     which a partition takes only in its first generation
 * @param ends the end of each request in milliseconds, or {@link #NO_END}; empty if none has an end
 */
public record ProposeExactlyOnce(
    long id,
    List<Payload> requests,
    ActorRef<ExactlyOnceResult> replyTo,
    long generation,
    List<Long> ends)
    implements RaftPartition.Command {

  /** For a request whose late copy does no harm, or whose client runs release 0.8.0. */
  public static final long NO_END = 0;

  /** A request that names no generation and no ends. */
  public ProposeExactlyOnce(long id, List<Payload> requests, ActorRef<ExactlyOnceResult> replyTo) {
    this(id, requests, replyTo, Fence.UNFENCED, List.of());
  }

  /** Copies and checks the lists. */
  public ProposeExactlyOnce {
    Fence.checkRequested(generation);
    requests = TracedPayloads.copyOf(requests);
    ends = List.copyOf(ends);
    if (requests.isEmpty()) {
      throw new IllegalArgumentException("a batch must have at least one request");
    } else if (!ends.isEmpty() && ends.size() != requests.size()) {
      throw new IllegalArgumentException(
          ends.size() + " ends do not fit " + requests.size() + " requests");
    }
  }

  public long endOf(int place) {
    return ends.isEmpty() ? NO_END : ends.get(place);
  }

  /** Returns the same requests with another way for their answers. */
  public ProposeExactlyOnce answeredTo(ActorRef<ExactlyOnceResult> way) {
    return new ProposeExactlyOnce(id, requests, way, generation, ends);
  }

  /**
   * Binds the request to one key range of the partition.
   *
   * @param routedBy the generation of that range
   * @param answerTo gets the usual answers, or one {@link org.raftactors.WrongGeneration} instead
   * @return the fenced request
   */
  public ProposeExactlyOnce fenced(long routedBy, ActorRef<Object> answerTo) {
    return new ProposeExactlyOnce(id, requests, answerTo.narrow(), routedBy, ends);
  }
}
